package dev.ritsem.service.rest.produce;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.client.SendProducer;
import dev.ritsem.client.internal.transport.NodeConnector;
import dev.ritsem.service.rest.format.RecordToWrite;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.routing.TopicLeaders;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The memory of producers whose broker answers only when a test says so. */
class ProducerPoolTest {
  private final ActorTestKit kit = ActorTestKit.create();
  private final MemoryBudget memory = new MemoryBudget(1_000_000);
  private final CompletableFuture<ApiMessage> metadata = new CompletableFuture<>();
  private final List<SendProducer<ByteBuffer, ByteBuffer>> lent = new ArrayList<>();
  private final ProducerPool pool =
      new ProducerPool(
          new NodeConnector(
              (broker, api, request, version) ->
                  api == ApiKeys.METADATA ? metadata : new CompletableFuture<>(),
              new BrokerId(1),
              new ManualClock(0)),
          new UserMemory(memory),
          kit.system());

  @AfterEach
  void stop() {
    pool.close();
    kit.shutdownTestKit();
  }

  /** Returns what ends the work. */
  private CompletableFuture<Boolean> borrow(String user, int partitions, Set<Integer> written) {
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    var _ =
        pool.lend(
            user,
            new TopicLeaders("wide", Uuid.ONE_UUID, partitions, partition -> null),
            written,
            producer -> {
              lent.add(producer);
              return end;
            });
    return end;
  }

  private void answerWith(int partitions) {
    MetadataResponseTopic topic = new MetadataResponseTopic().setName("wide");
    for (int i = 0; i < partitions; i++) {
      topic.partitions().add(new MetadataResponsePartition().setPartitionIndex(i));
    }
    MetadataResponseData response = new MetadataResponseData();
    response.topics().add(topic);
    metadata.complete(response);
  }

  private long held(String account) {
    return memory.transients().byOwner().getOrDefault(account, 0L);
  }

  @Test
  void aUserCannotBorrowMoreCopiesOfMetadataThanItsMemoryAllows() {
    var _ = borrow("ada", 4_000, Set.of(0));

    assertThatThrownBy(() -> borrow("ada", 4_000, Set.of(0))).isInstanceOf(HttpException.class);
    assertThat(borrow("bob", 1, Set.of(0))).isNotDone();
    assertThat(lent).hasSize(2);
  }

  @Test
  void whatAProducerHasLearnedIsChargedToThePoolAndThenToTheNextBorrower() {
    borrow("ada", 1, Set.of(0)).complete(true);

    answerWith(1_000);

    awaitAsserted(() -> assertThat(held(PooledProducer.IDLE)).isGreaterThan(150_000));
    assertThat(held("ada")).isZero();
    var _ = borrow("bob", 1, Set.of(0));
    assertThat(lent.get(1)).isSameAs(lent.get(0));
    assertThat(held("bob")).isGreaterThan(150_000);
    assertThat(held(PooledProducer.IDLE)).isZero();
  }

  @Test
  void aProducerThatRemembersMuchIsNotChargedToAnotherUser() {
    memory.transients().limitTo(10_000_000);
    borrow("mallory", 1, IntStream.range(0, 2_000).boxed().collect(Collectors.toSet()))
        .complete(true);

    borrow("ada", 1, Set.of(0)).complete(true);
    assertThat(lent.get(1)).isNotSameAs(lent.get(0));

    var _ = List.of(borrow("ada", 1, Set.of(0)), borrow("mallory", 1, Set.of(0)));
    assertThat(held("ada")).isLessThan(50_000);
    assertThat(lent.get(3)).isSameAs(lent.get(0));
  }

  @Test
  void eachWrittenPartitionIsChargedOnce() {
    Set<Integer> all = IntStream.range(0, 1_000).boxed().collect(Collectors.toSet());
    borrow("ada", 1_000, all).complete(true);
    long once = memory.used();

    borrow("ada", 1_000, all).complete(true);

    assertThat(memory.used()).isEqualTo(once).isGreaterThan(300_000);
  }

  /** It would remember the name of the topic, without a queue for which it is charged. */
  @Test
  void noProducerIsLentForRecordsWithoutAPartition() {
    TopicLeaders topic = new TopicLeaders("narrow", Uuid.ONE_UUID, 1, partition -> null);
    RecordToWrite record = new RecordToWrite(999, null, null, List.of(), null);

    List<WrittenRecord> results =
        new TopicWriter(pool).write("ada", topic, List.of(record)).toCompletableFuture().join();

    assertThat(results)
        .extracting(WrittenRecord::error)
        .containsExactly(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(memory.used()).isZero();
  }

  @Test
  void anIdleProducerIsGivenUpWhenOthersNeedItsMemory() {
    borrow("ada", 1, Set.of(0)).complete(true);

    memory.transients().limitTo(1_000);

    assertThat(memory.used()).isZero();
    var _ = borrow("ada", 1, Set.of(0));
    assertThat(lent.get(1)).isNotSameAs(lent.get(0));
  }
}
