package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.producer.PendingProducerBatch;
import dev.ritsem.client.internal.producer.ProducerCore;
import dev.ritsem.client.internal.producer.ProducerLimits;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.Compression;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** Single decisions of the producer core, answer by answer. */
class ProducerCoreTest {
  private static final byte[] VALUE = new byte[100];
  private static final long DELIVERY_TIMEOUT_MS = 5_000;

  private final SimulatedCluster cluster = new SimulatedCluster(Seeds.random(1), 1);
  private final Random random = Seeds.random(2);
  private final ProducerCore core = core();
  private long nowMs = cluster.nowMs();

  private ProducerCore core() {
    cluster.createTopic("t", 1);
    ProducerLimits limits =
        ProducerLimitsForTests.create(Compression.NONE, 10_000, DELIVERY_TIMEOUT_MS);
    return new ProducerCore(cluster.bootstrap(), limits, null, random, nowMs);
  }

  /** Lets the core talk to the cluster, but keeps its produce requests. */
  private List<OutgoingRequest> produceRequests() {
    List<OutgoingRequest> held = new ArrayList<>();
    boolean talked = true;
    while (talked) {
      List<OutgoingRequest> sent = new ArrayList<>();
      core.poll(nowMs, sent::add);
      talked = false;
      for (OutgoingRequest request : sent) {
        if (request.api() == ApiKeys.PRODUCE) {
          held.add(request);
        } else {
          talked = true;
          core.onResponse(request, cluster.handle(0, request.api(), request.body()), nowMs);
        }
      }
    }
    return held;
  }

  private PendingProducerBatch append() {
    PendingProducerBatch batch = core.append("t", 0, nowMs, null, VALUE, List.of(), nowMs);
    if (batch == null) {
      produceRequests();
      batch = core.append("t", 0, nowMs, null, VALUE, List.of(), nowMs);
    }
    if (batch == null) {
      throw new AssertionError("the topic is not known");
    }
    return batch;
  }

  /** Fills and sends one batch. */
  private OutgoingRequest sendOne() {
    append();
    core.flush(true);
    List<OutgoingRequest> sent = produceRequests();
    core.flush(false);
    assertThat(sent).hasSize(1);
    return sent.get(0);
  }

  private void answer(OutgoingRequest request, ErrorCode error) {
    ProduceResponseData answer = new ProduceResponseData();
    TopicProduceResponse topic = new TopicProduceResponse().setName("t");
    topic
        .partitionResponses()
        .add(new PartitionProduceResponse().setIndex(0).setErrorCode(error.code()));
    answer.responses().add(topic);
    core.onResponse(request, answer, nowMs);
  }

  @Test
  void aRecordIsSentAfterItsLinger() {
    append();
    assertThat(produceRequests()).isEmpty();
    nowMs = core.wakeAtMs();
    assertThat(produceRequests()).hasSize(1);
  }

  @Test
  void aPartitionsFirstBatchIsSentAloneAndThenFiveAtATime() {
    List<OutgoingRequest> out = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      append();
      out.addAll(produceRequests());
    }
    assertThat(out).hasSize(1);

    answer(out.get(0), ErrorCode.NONE);
    assertThat(produceRequests()).hasSize(5);
    assertThat(produceRequests()).isEmpty();
  }

  @Test
  void memoryIsBounded() {
    while (core.hasRoom()) {
      append();
    }
    OutgoingRequest first = produceRequests().get(0);
    assertThat(core.hasRoom()).isFalse();
    answer(first, ErrorCode.NONE);
    assertThat(core.hasRoom()).isTrue();
  }

  @Test
  void aDuplicateWithoutAKnownOffsetCountsAsStored() {
    PendingProducerBatch batch = append();
    nowMs = core.wakeAtMs();
    answer(produceRequests().get(0), ErrorCode.DUPLICATE_SEQUENCE_NUMBER);

    assertThat(core.failure()).isNull();
    assertThat(batch.isAcknowledged()).isTrue();
    assertThat(batch.offset(0)).isEqualTo(-1);
  }

  @Test
  void anUnexplainedSequenceGapIsAnError() {
    answer(sendOne(), ErrorCode.NONE);
    answer(sendOne(), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);

    assertThat(core.failure()).isInstanceOf(OutOfOrderSequenceException.class);
  }

  @Test
  void aBatchThatOvertookAFailedOneIsSentAgainAfterIt() {
    answer(sendOne(), ErrorCode.NONE);
    OutgoingRequest lost = sendOne();
    OutgoingRequest overtaking = sendOne();
    answer(overtaking, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(produceRequests()).as("while the other is out").isEmpty();
    answer(lost, ErrorCode.NOT_ENOUGH_REPLICAS);

    nowMs += 1_000;
    List<OutgoingRequest> again = produceRequests();
    assertThat(again).hasSize(1);
    assertThat(bytes(again.get(0))).isEqualTo(bytes(lost));
    answer(again.get(0), ErrorCode.NONE);
    List<OutgoingRequest> behind = produceRequests();
    assertThat(behind).hasSize(1);
    assertThat(bytes(behind.get(0))).isEqualTo(bytes(overtaking));
    assertThat(core.failure()).isNull();
  }

  private static ByteBuffer bytes(OutgoingRequest request) {
    ProduceRequestData data = (ProduceRequestData) request.body();
    return WireRecords.bytesOf(data.topicData().iterator().next().partitionData().get(0).records());
  }

  @Test
  void atTheDeliveryTimeoutTheBrokersLastErrorIsReported() {
    answer(sendOne(), ErrorCode.NOT_ENOUGH_REPLICAS);
    nowMs += DELIVERY_TIMEOUT_MS;
    produceRequests();

    assertThat(core.failure()).isInstanceOf(NotEnoughReplicasException.class);
  }

  @Test
  void anUnsentBatchFailsAtItsDeliveryTimeout() {
    answer(sendOne(), ErrorCode.NONE);
    append();
    nowMs += DELIVERY_TIMEOUT_MS;
    produceRequests();

    assertThat(core.failure())
        .isInstanceOf(TimeoutException.class)
        .hasMessageContaining("Expiring")
        .hasMessageContaining("t-0");
  }

  @Test
  void aBatchThatMayBeStoredKeepsItsSequenceWhenALaterOneIsGivenUp() {
    core.tolerate((batch, cause) -> true);
    answer(sendOne(), ErrorCode.NONE);
    OutgoingRequest stored = sendOne();
    ByteBuffer bytes = recordsOf(stored);
    OutgoingRequest tooLarge = sendOne();
    OutgoingRequest last = sendOne();

    answer(stored, ErrorCode.REQUEST_TIMED_OUT);
    answer(tooLarge, ErrorCode.MESSAGE_TOO_LARGE);
    answer(last, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    nowMs += DELIVERY_TIMEOUT_MS / 2;

    assertThat(produceRequests()).map(ProducerCoreTest::recordsOf).containsExactly(bytes);
  }

  private static ByteBuffer recordsOf(OutgoingRequest request) {
    ProduceRequestData body = (ProduceRequestData) request.body();
    return WireRecords.copyOf(body.topicData().iterator().next().partitionData().get(0).records());
  }
}
