package dev.ritsem.client;

import static org.apache.kafka.common.protocol.ApiKeys.ADD_OFFSETS_TO_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.ADD_PARTITIONS_TO_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.API_VERSIONS;
import static org.apache.kafka.common.protocol.ApiKeys.END_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.FIND_COORDINATOR;
import static org.apache.kafka.common.protocol.ApiKeys.INIT_PRODUCER_ID;
import static org.apache.kafka.common.protocol.ApiKeys.PRODUCE;
import static org.apache.kafka.common.protocol.ApiKeys.TXN_OFFSET_COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.client.internal.cluster.GroupMemberIdentity;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.transaction.TransactionLimits;
import dev.ritsem.client.internal.transaction.TransactionOffsets;
import dev.ritsem.client.internal.transaction.TransactionalProducerCore;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordBatch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Single decisions of the transactional producer, answer by answer, in both protocols. */
class TransactionalProducerCoreTest {
  private static final long MAX_BLOCK_MS = 10_000;
  private static final long LATER_MS = 1_000;

  private final SimulatedCluster cluster = new SimulatedCluster(Seeds.random(1), 1);
  private long nowMs = cluster.nowMs();
  private final TransactionalProducerCore core = core();

  private TransactionalProducerCore core() {
    cluster.createTopic("t", 2);
    return new TransactionalProducerCore(
        cluster.bootstrap(),
        ProducerLimitsForTests.create(Compression.NONE, 10_000, 60_000),
        new TransactionLimits("copy-1", 60_000, MAX_BLOCK_MS, 10, 200),
        null,
        Seeds.random(2),
        nowMs);
  }

  /** A producer that has its id. */
  private ScriptedTransactions begun(boolean secondProtocol) {
    ScriptedTransactions script = new ScriptedTransactions(cluster, core, secondProtocol);
    script.talk(nowMs);
    assertThat(core.isReady()).isTrue();
    assertThat(script.takeAsked())
        .containsExactly(FIND_COORDINATOR, API_VERSIONS, INIT_PRODUCER_ID);
    return script;
  }

  private void append(int partition) {
    byte[] value = new byte[10];
    if (core.producer().append("t", partition, nowMs, null, value, List.of(), nowMs) == null) {
      throw new AssertionError("the topic is not known");
    }
  }

  private void knowTopic(ScriptedTransactions script) {
    core.producer().metadata().want("t");
    nowMs += LATER_MS;
    script.talk(nowMs);
  }

  private static TransactionOffsets offsets(int memberEpoch) {
    return new TransactionOffsets(
        new GroupMemberIdentity("g", memberEpoch, "m", Optional.empty()),
        Map.of(new TopicIdPartition(new Uuid(1, 1), new TopicPartition("in", 0)), 42L));
  }

  private static RecordBatch batch(OutgoingRequest produced) {
    ProduceRequestData request = (ProduceRequestData) produced.body();
    return RecordBatch.at(
        WireRecords.bytesOf(request.topicData().iterator().next().partitionData().get(0).records()),
        0);
  }

  @Test
  void withTheSecondProtocolBrokersAddPartitionsAndEachEndRaisesTheEpoch() {
    ScriptedTransactions script = begun(true);
    knowTopic(script);
    for (int epoch = 0; epoch < 3; epoch++) {
      append(0);
      core.commit(List.of(offsets(5)), nowMs);
      script.talk(nowMs);

      assertThat(core.isReady()).isTrue();
      OutgoingRequest produced = request(script, PRODUCE);
      assertThat(produced.highestVersion()).isEqualTo(PRODUCE.latestVersion(false));
      assertThat(((ProduceRequestData) produced.body()).transactionalId()).isEqualTo("copy-1");
      assertThat(batch(produced).isTransactional()).isTrue();
      assertThat(batch(produced).producerEpoch()).isEqualTo((short) epoch);
      assertThat(batch(produced).baseSequence()).isZero();
      assertThat(script.takeAsked())
          .isSubsetOf(PRODUCE, FIND_COORDINATOR, TXN_OFFSET_COMMIT, END_TXN)
          .contains(TXN_OFFSET_COMMIT)
          .endsWith(END_TXN);
    }
  }

  @Test
  void withTheFirstProtocolPartitionsAreAddedBeforeTheirRecords() {
    ScriptedTransactions script = begun(false);
    knowTopic(script);
    for (int round = 0; round < 3; round++) {
      append(0);
      nowMs += LATER_MS;
      script.talk(nowMs);
      append(1);
      core.commit(List.of(offsets(5)), nowMs);
      script.talk(nowMs);

      assertThat(core.isReady()).isTrue();
      assertThat(request(script, ADD_PARTITIONS_TO_TXN).highestVersion()).isEqualTo((short) 3);
      assertThat(request(script, PRODUCE).highestVersion()).isEqualTo((short) 11);
      assertThat(request(script, TXN_OFFSET_COMMIT).highestVersion()).isEqualTo((short) 4);
      assertThat(request(script, END_TXN).highestVersion()).isEqualTo((short) 4);
      assertThat(batch(request(script, PRODUCE)).producerEpoch()).isZero();
      assertThat(batch(request(script, PRODUCE)).baseSequence()).isEqualTo(round);
      List<ApiKeys> asked = script.takeAsked();
      assertThat(asked)
          .startsWith(ADD_PARTITIONS_TO_TXN, PRODUCE, ADD_PARTITIONS_TO_TXN)
          .containsSubsequence(ADD_OFFSETS_TO_TXN, TXN_OFFSET_COMMIT, END_TXN);
      assertThat(asked.stream().filter(PRODUCE::equals)).hasSize(2);
    }
  }

  private static OutgoingRequest request(ScriptedTransactions script, ApiKeys api) {
    return script.asked.stream().filter(asked -> asked.api() == api).findFirst().orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anEmptyTransactionSendsNoRequest(boolean secondProtocol) {
    ScriptedTransactions script = begun(secondProtocol);
    core.commit(List.of(), nowMs);
    script.talk(nowMs);
    assertThat(core.isReady()).isTrue();
    core.abort(null, nowMs);
    script.talk(nowMs);

    assertThat(core.isEnded()).isTrue();
    assertThat(script.takeAsked()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTransactionMayHaveOnlyOffsets(boolean secondProtocol) {
    ScriptedTransactions script = begun(secondProtocol);
    core.commit(List.of(offsets(5)), nowMs);
    script.talk(nowMs);

    assertThat(core.isReady()).isTrue();
    TxnOffsetCommitRequestData committed =
        (TxnOffsetCommitRequestData) request(script, TXN_OFFSET_COMMIT).body();
    assertThat(committed.groupId()).isEqualTo("g");
    assertThat(committed.memberId()).isEqualTo("m");
    assertThat(committed.generationIdOrMemberEpoch()).isEqualTo(5);
    assertThat(committed.topics().get(0).partitions().get(0).committedOffset()).isEqualTo(42);
    assertThat(script.takeAsked()).endsWith(TXN_OFFSET_COMMIT, END_TXN);
  }

  @ParameterizedTest
  @EnumSource(
      value = ErrorCode.class,
      names = {
        "CONCURRENT_TRANSACTIONS",
        "COORDINATOR_LOAD_IN_PROGRESS",
        "NOT_COORDINATOR",
        "COORDINATOR_NOT_AVAILABLE"
      })
  void what_passes_is_waited_for_at_every_step(ErrorCode passing) {
    ScriptedTransactions script = new ScriptedTransactions(cluster, core, false);
    script.answer(INIT_PRODUCER_ID, passing, passing);
    script.answer(ADD_PARTITIONS_TO_TXN, passing, passing);
    script.answer(ADD_OFFSETS_TO_TXN, passing, passing);
    script.answer(TXN_OFFSET_COMMIT, passing, passing);
    script.answer(END_TXN, passing, passing);
    run(script, core::isReady);
    knowTopic(script);
    append(0);
    core.commit(List.of(offsets(5)), nowMs);
    run(script, core::isReady);

    assertThat(core.failure()).isNull();
    assertThat(script.takeAsked().stream().filter(END_TXN::equals)).hasSize(3);
  }

  /** Advances the clock to the core's next deadline. */
  private void run(ScriptedTransactions script, java.util.function.BooleanSupplier until) {
    for (int step = 0; step < 200 && !until.getAsBoolean(); step++) {
      script.talk(nowMs);
      nowMs = Math.max(nowMs + 1, Math.min(core.wakeAtMs(), nowMs + LATER_MS));
    }
    assertThat(until.getAsBoolean()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(
      value = ErrorCode.class,
      names = {"PRODUCER_FENCED", "INVALID_PRODUCER_EPOCH"})
  void aFencedProducerFailsAndSendsNoMoreRequests(ErrorCode fenced) {
    ScriptedTransactions script = begun(true);
    knowTopic(script);
    append(0);
    script.answer(END_TXN, fenced);
    core.commit(List.of(), nowMs);
    script.talk(nowMs);

    assertThat(core.isEnded()).isTrue();
    assertThat(core.failure())
        .isInstanceOf(ProducerFencedException.class)
        .hasMessageContaining("copy-1");
    assertThat(script.takeAsked()).endsWith(END_TXN);
    assertThat(core.wakeAtMs()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aProducerWithoutAccessNeverBegins() {
    ScriptedTransactions script = new ScriptedTransactions(cluster, core, true);
    script.answer(INIT_PRODUCER_ID, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    script.talk(nowMs);

    assertThat(core.isEnded()).isTrue();
    assertThat(core.failure()).isInstanceOf(TransactionalIdAuthorizationException.class);
  }

  @Test
  void aRecordThatCannotBeStoredAbortsTheTransaction() {
    ScriptedTransactions script = begun(true);
    knowTopic(script);
    append(0);
    script.answer(PRODUCE, ErrorCode.TRANSACTION_ABORTABLE);
    core.commit(List.of(offsets(5)), nowMs);
    script.talk(nowMs);

    assertThat(core.isEnded()).isTrue();
    assertThat(core.failure()).isInstanceOf(TransactionAbortableException.class);
    assertThat(((EndTxnRequestData) request(script, END_TXN).body()).committed()).isFalse();
  }

  @Test
  void anAbortWaitsForBatchesInFlightAndDropsTheOthers() {
    ScriptedTransactions script = begun(true);
    knowTopic(script);
    script.hold(PRODUCE);
    append(0);
    nowMs += LATER_MS;
    script.talk(nowMs);
    append(1);
    core.abort(null, nowMs);
    nowMs += LATER_MS;
    script.talk(nowMs);
    assertThat(script.takeAsked()).containsExactly(PRODUCE);

    OutgoingRequest out = script.release(PRODUCE);
    core.onResponse(out, script.answer(out), nowMs);
    script.talk(nowMs);
    assertThat(script.takeAsked()).containsExactly(END_TXN);
    assertThat(core.isEnded()).isTrue();
    assertThat(core.failure()).isNull();
  }

  @Test
  void aMemberWithANewerEpochCommitsUnderThat() {
    ScriptedTransactions script = begun(true);
    script.answer(TXN_OFFSET_COMMIT, ErrorCode.ILLEGAL_GENERATION);
    core.commit(List.of(offsets(5)), nowMs);
    script.talk(nowMs);
    GroupMemberIdentity stale = core.staleMember();
    assertThat(stale).isNotNull();
    assertThat(stale.epoch()).isEqualTo(5);
    nowMs += LATER_MS;
    script.talk(nowMs);
    assertThat(script.takeAsked()).as("while the epoch is old").endsWith(TXN_OFFSET_COMMIT);

    core.renew(new GroupMemberIdentity("g", 6, "m", Optional.empty()));
    script.talk(nowMs);

    assertThat(core.isReady()).isTrue();
    TxnOffsetCommitRequestData again =
        (TxnOffsetCommitRequestData) request(script, TXN_OFFSET_COMMIT).body();
    assertThat(again.generationIdOrMemberEpoch()).isEqualTo(6);
  }

  @Test
  void anUnknownGroupMemberCannotCommit() {
    ScriptedTransactions script = begun(true);
    script.answer(TXN_OFFSET_COMMIT, ErrorCode.UNKNOWN_MEMBER_ID);
    core.commit(List.of(offsets(5)), nowMs);
    script.talk(nowMs);

    assertThat(core.isEnded()).isTrue();
    assertThat(core.failure()).isInstanceOf(UnknownMemberIdException.class);
    assertThat(((EndTxnRequestData) request(script, END_TXN).body()).committed()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anEndWithoutResponseIsRetriedWithTheSameEpoch(boolean second) {
    ScriptedTransactions script = begun(second);
    knowTopic(script);
    append(0);
    script.hold(END_TXN);
    core.commit(List.of(), nowMs);
    script.talk(nowMs);
    OutgoingRequest lost = script.release(END_TXN);
    core.onFailure(lost, new NetworkException("lost"), nowMs);
    run(script, core::isReady);

    List<OutgoingRequest> ends =
        script.asked.stream().filter(asked -> asked.api() == END_TXN).toList();
    assertThat(ends).hasSize(2);
    assertThat(ends.get(1).body()).isEqualTo(ends.get(0).body());
  }

  @Test
  void aCommitWithAnUnknownResultFailsWithATimeout() {
    ScriptedTransactions script = begun(true);
    knowTopic(script);
    append(0);
    script.hold(END_TXN);
    core.commit(List.of(), nowMs);
    script.talk(nowMs);
    nowMs += MAX_BLOCK_MS;
    script.talk(nowMs);

    assertThat(core.isEnded()).isTrue();
    assertThat(core.failure())
        .isInstanceOf(TimeoutException.class)
        .hasMessageContaining("may or may not have been committed");
  }

  @Test
  void aCommitThatHasBegunIsWaitedForByAnAbort() {
    ScriptedTransactions script = begun(true);
    knowTopic(script);
    append(0);
    script.hold(END_TXN);
    core.commit(List.of(), nowMs);
    script.talk(nowMs);
    core.abort(null, nowMs);
    script.talk(nowMs);
    assertThat(core.isEnded()).isFalse();

    OutgoingRequest end = script.release(END_TXN);
    core.onResponse(end, script.answer(end), nowMs);
    assertThat(core.isEnded()).isTrue();
    assertThat(core.failure()).isNull();
  }

  @Test
  void aCoordinatorWithoutResponseCausesATimeout() {
    ScriptedTransactions script = new ScriptedTransactions(cluster, core, true);
    script.hold(INIT_PRODUCER_ID);
    script.talk(nowMs);
    nowMs += MAX_BLOCK_MS;
    script.talk(nowMs);

    assertThat(core.isEnded()).isTrue();
    assertThat(core.failure()).isInstanceOf(TimeoutException.class);
  }
}
