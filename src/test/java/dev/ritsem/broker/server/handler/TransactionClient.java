package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.wire.protocol.WireRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * A transactional producer and its readers, in single requests of the newest protocol. Retriable
 * errors are retried for up to a minute.
 */
final class TransactionClient {
  static final byte UNCOMMITTED = 0;
  static final byte COMMITTED = 1;

  private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(60);
  private static final int PRODUCE_VERSION = 12;
  private static final int FETCH_VERSION = 12;

  private final RawClient client;
  private final String transactionalId;
  private long producerId = -1;
  private short producerEpoch = -1;
  private int sequence;

  public TransactionClient(RawClient client, String transactionalId) {
    this.client = client;
    this.transactionalId = transactionalId;
  }

  /** One request after another until an answer is more than "not now". */
  private interface Attempt<T> {
    T run() throws IOException;
  }

  private interface Errors<T> {
    short of(T answer);
  }

  private static <T> T patiently(Attempt<T> attempt, Errors<T> error) throws IOException {
    long deadline = System.nanoTime() + PATIENCE_NS;
    T answer = attempt.run();
    while (ErrorCode.of(error.of(answer)).retriable() && System.nanoTime() < deadline) {
      Thread.onSpinWait();
      answer = attempt.run();
    }
    return answer;
  }

  public long producerId() {
    return producerId;
  }

  public short producerEpoch() {
    return producerEpoch;
  }

  public void init() throws IOException {
    patiently(
        () ->
            (FindCoordinatorResponseData)
                client.ask(
                    ApiKeys.FIND_COORDINATOR,
                    4,
                    new FindCoordinatorRequestData()
                        .setKeyType((byte) 1)
                        .setCoordinatorKeys(List.of(transactionalId))),
        found -> found.coordinators().get(0).errorCode());
    InitProducerIdResponseData response =
        patiently(
            () ->
                (InitProducerIdResponseData)
                    client.ask(
                        ApiKeys.INIT_PRODUCER_ID,
                        5,
                        new InitProducerIdRequestData()
                            .setTransactionalId(transactionalId)
                            .setTransactionTimeoutMs(600_000)),
            InitProducerIdResponseData::errorCode);
    assertThat(ErrorCode.of(response.errorCode())).isEqualTo(ErrorCode.NONE);
    producerId = response.producerId();
    producerEpoch = response.producerEpoch();
    sequence = 0;
  }

  /** A batch of one record, in the transaction. */
  public PartitionProduceResponse produce(String topic, String value) throws IOException {
    PartitionProduceResponse response =
        patiently(
            () ->
                WireNode.onlyPart(
                    client.ask(ApiKeys.PRODUCE, PRODUCE_VERSION, produceRequest(topic, value))),
            PartitionProduceResponse::errorCode);
    if (response.errorCode() == 0) {
      sequence++;
    }
    return response;
  }

  private ProduceRequestData produceRequest(String topic, String value) {
    ByteBuffer batch =
        MemoryRecords.withTransactionalRecords(
                Compression.NONE,
                producerId,
                producerEpoch,
                sequence,
                new SimpleRecord(value.getBytes(StandardCharsets.UTF_8)))
            .buffer();
    return WireNode.produceRequest(topic, Uuid.ZERO_UUID, -1, batch)
        .setTransactionalId(transactionalId);
  }

  /** Ends the transaction; the next one has another epoch. */
  public void end(boolean committed) throws IOException {
    EndTxnResponseData response =
        patiently(
            () ->
                (EndTxnResponseData)
                    client.ask(
                        ApiKeys.END_TXN,
                        5,
                        new EndTxnRequestData()
                            .setTransactionalId(transactionalId)
                            .setProducerId(producerId)
                            .setProducerEpoch(producerEpoch)
                            .setCommitted(committed)),
            EndTxnResponseData::errorCode);
    assertThat(ErrorCode.of(response.errorCode())).isEqualTo(ErrorCode.NONE);
    producerId = response.producerId();
    producerEpoch = response.producerEpoch();
    sequence = 0;
  }

  /** Makes an offset of partition 0 part of the transaction. */
  public ErrorCode commitOffset(String group, String topic, long offset) throws IOException {
    patiently(
        () ->
            (FindCoordinatorResponseData)
                client.ask(
                    ApiKeys.FIND_COORDINATOR,
                    4,
                    new FindCoordinatorRequestData()
                        .setKeyType((byte) 0)
                        .setCoordinatorKeys(List.of(group))),
        found -> found.coordinators().get(0).errorCode());
    TxnOffsetCommitResponseData response =
        patiently(
            () ->
                (TxnOffsetCommitResponseData)
                    client.ask(
                        ApiKeys.TXN_OFFSET_COMMIT,
                        5,
                        new TxnOffsetCommitRequestData()
                            .setTransactionalId(transactionalId)
                            .setGroupId(group)
                            .setProducerId(producerId)
                            .setProducerEpoch(producerEpoch)
                            .setTopics(
                                List.of(
                                    new TxnOffsetCommitRequestTopic()
                                        .setName(topic)
                                        .setPartitions(
                                            List.of(
                                                new TxnOffsetCommitRequestPartition()
                                                    .setCommittedOffset(offset)))))),
            answer -> answer.topics().get(0).partitions().get(0).errorCode());
    return ErrorCode.of(response.topics().get(0).partitions().get(0).errorCode());
  }

  /** What a group has committed of partition 0. */
  public static OffsetFetchResponsePartitions offset(
      RawClient client, String group, String topic, boolean requireStable) throws IOException {
    OffsetFetchResponseGroup answer =
        patiently(
                () ->
                    (OffsetFetchResponseData)
                        client.ask(
                            ApiKeys.OFFSET_FETCH,
                            9,
                            new OffsetFetchRequestData()
                                .setRequireStable(requireStable)
                                .setGroups(
                                    List.of(
                                        new OffsetFetchRequestGroup()
                                            .setGroupId(group)
                                            .setTopics(
                                                List.of(
                                                    new OffsetFetchRequestTopics()
                                                        .setName(topic)
                                                        .setPartitionIndexes(List.of(0))))))),
                found -> found.groups().get(0).errorCode())
            .groups()
            .get(0);
    return answer.topics().get(0).partitions().get(0);
  }

  public static FetchRequestData fetchRequest(
      String topic, long offset, byte isolation, int maxWaitMs) {
    return new FetchRequestData()
        .setMaxWaitMs(maxWaitMs)
        .setMinBytes(1)
        .setMaxBytes(1_000_000)
        .setIsolationLevel(isolation)
        .setTopics(
            List.of(
                new FetchTopic()
                    .setTopic(topic)
                    .setPartitions(
                        List.of(
                            new FetchPartition()
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(1_000_000)))));
  }

  static PartitionData fetch(RawClient client, String topic, long offset, byte isolation)
      throws IOException {
    return fetched(
        client.ask(ApiKeys.FETCH, FETCH_VERSION, fetchRequest(topic, offset, isolation, 0)));
  }

  public static PartitionData fetched(ApiMessage response) {
    return ((FetchResponseData) response).responses().get(0).partitions().get(0);
  }

  /** The values of records that are not control records. */
  public static List<String> values(PartitionData part) {
    List<String> values = new ArrayList<>();
    MemoryRecords.readableRecords(WireRecords.bytesOf(part.records()))
        .batches()
        .forEach(batch -> {
          if (!batch.isControlBatch()) {
            batch.forEach(
                record -> values.add(StandardCharsets.UTF_8.decode(record.value()).toString()));
          }
        });
    return values;
  }

  public static long endOffset(RawClient client, String topic, byte isolation) throws IOException {
    ListOffsetsResponseData response =
        (ListOffsetsResponseData)
            client.ask(
                ApiKeys.LIST_OFFSETS,
                7,
                new ListOffsetsRequestData()
                    .setReplicaId(-1)
                    .setIsolationLevel(isolation)
                    .setTopics(
                        List.of(
                            new ListOffsetsTopic()
                                .setName(topic)
                                .setPartitions(
                                    List.of(new ListOffsetsPartition().setTimestamp(-1))))));
    return response.topics().get(0).partitions().get(0).offset();
  }
}
