package dev.ritsem.multijvm.memory;

import static dev.ritsem.multijvm.memory.KafkaFloods.each;

import dev.ritsem.wire.protocol.KeyedCollections;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData.InitializeStateData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData.ReadStateData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.StateBatch;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.WriteStateData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** Floods of the requests that only Kafka's brokers send. They need {@code ClusterAction}. */
final class NodeFloods {
  private static final List<ApiKeys> APIS =
      List.of(
          ApiKeys.ADD_PARTITIONS_TO_TXN,
          ApiKeys.WRITE_TXN_MARKERS,
          ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
          ApiKeys.READ_SHARE_GROUP_STATE,
          ApiKeys.WRITE_SHARE_GROUP_STATE,
          ApiKeys.DELETE_SHARE_GROUP_STATE,
          ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY,
          ApiKeys.OFFSET_FOR_LEADER_EPOCH);

  private NodeFloods() {}

  static Stream<Flood> all() {
    return Stream.concat(
        Stream.of(
            Flood.of("verifications", attacker -> verify(attacker, 80_000, 1)),
            Flood.of(
                "verifications of missing partitions", attacker -> verify(attacker, 8, 90_000)),
            Flood.of("partitions that a node adds", NodeFloods::addPartitions),
            Flood.of("markers", attacker -> mark(attacker, Attacker.TOPIC)),
            Flood.of("markers for offsets", attacker -> mark(attacker, "__consumer_offsets")),
            Flood.filling(
                "initialized share state", attacker -> initialize(attacker, attacker.name(5_000))),
            Flood.filling("written share state", attacker -> write(attacker, attacker.name(0))),
            Flood.of("unread share state", NodeFloods::read),
            Flood.filling("waiting fetches of a replica", NodeFloods::awaitRecords),
            Flood.of("fetch sessions of a replica", attacker -> attacker.call(11, fetch()))),
        APIS.stream().map(api -> Flood.of("large " + api.name, attacker -> large(attacker, api))));
  }

  private static void large(Attacker attacker, ApiKeys api) throws IOException {
    findCoordinators(attacker);
    short version = api.latestVersion();
    int variant = (int) (attacker.number() % LargeRequest.variants());
    attacker.sendOnce(api, version, LargeRequest.of(api, version, attacker, variant));
  }

  /** Creates their topics. */
  private static void findCoordinators(Attacker attacker) throws IOException {
    String key = Attacker.PREFIX + ":" + attacker.topicId() + ":0";
    for (CoordinatorType type : List.of(CoordinatorType.TRANSACTION, CoordinatorType.SHARE)) {
      attacker.call(
          6,
          new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of(key)));
    }
  }

  private static void verify(Attacker attacker, int transactions, int partitions)
      throws IOException {
    findCoordinators(attacker);
    List<AddPartitionsToTxnTransaction> all =
        each(transactions, i -> transaction("x" + i, partitions).setVerifyOnly(true));
    AddPartitionsToTxnRequestData request =
        new AddPartitionsToTxnRequestData()
            .setTransactions(
                KeyedCollections.of(all, AddPartitionsToTxnTransactionCollection::new));
    attacker.pipeline(1, 5, request);
  }

  private static void addPartitions(Attacker attacker) throws IOException {
    AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData();
    for (String id : each(20, i -> attacker.name(0))) {
      InitProducerIdResponseData producer = KafkaFloods.init(attacker, id);
      request
          .transactions()
          .add(
              transaction(id, Attacker.PARTITIONS)
                  .setProducerId(producer.producerId())
                  .setProducerEpoch(producer.producerEpoch()));
    }
    attacker.call(5, request);
  }

  private static AddPartitionsToTxnTransaction transaction(String id, int partitions) {
    AddPartitionsToTxnTransaction one = new AddPartitionsToTxnTransaction().setTransactionalId(id);
    one.topics()
        .add(
            new AddPartitionsToTxnTopic()
                .setName(Attacker.TOPIC)
                .setPartitions(each(partitions, i -> i)));
    return one;
  }

  /** Each is of a new producer. */
  private static void mark(Attacker attacker, String topic) throws IOException {
    List<WritableTxnMarkerTopic> topics =
        List.of(
            new WritableTxnMarkerTopic()
                .setName(topic)
                .setPartitionIndexes(each(Attacker.PARTITIONS, i -> i)));
    List<WritableTxnMarker> markers =
        each(200, i -> new WritableTxnMarker().setProducerId(attacker.number()).setTopics(topics));
    attacker.call(1, new WriteTxnMarkersRequestData().setMarkers(markers));
  }

  private static void initialize(Attacker attacker, String group) throws IOException {
    findCoordinators(attacker);
    InitializeStateData topic = new InitializeStateData().setTopicId(attacker.topicId());
    topic.setPartitions(
        each(
            Attacker.PARTITIONS,
            i -> new InitializeShareGroupStateRequestData.PartitionData().setPartition(i)));
    attacker.call(
        0, new InitializeShareGroupStateRequestData().setGroupId(group).setTopics(List.of(topic)));
  }

  /** The gaps keep the batches from being merged. */
  private static void write(Attacker attacker, String group) throws IOException {
    initialize(attacker, group);
    List<StateBatch> batches =
        each(1_000, i -> new StateBatch().setFirstOffset(2L * i).setLastOffset(2L * i));
    WriteStateData topic = new WriteStateData().setTopicId(attacker.topicId());
    topic.setPartitions(
        each(
            Attacker.PARTITIONS,
            i ->
                new WriteShareGroupStateRequestData.PartitionData()
                    .setPartition(i)
                    .setStateBatches(batches)));
    attacker.call(
        1, new WriteShareGroupStateRequestData().setGroupId(group).setTopics(List.of(topic)));
  }

  private static void read(Attacker attacker) throws IOException {
    write(attacker, Attacker.PREFIX);
    ReadStateData topic = new ReadStateData().setTopicId(attacker.topicId());
    topic.setPartitions(
        each(
            Attacker.PARTITIONS,
            i -> new ReadShareGroupStateRequestData.PartitionData().setPartition(i)));
    attacker.pipeline(
        100,
        0,
        new ReadShareGroupStateRequestData().setGroupId(Attacker.PREFIX).setTopics(List.of(topic)));
  }

  private static void awaitRecords(Attacker attacker) throws IOException {
    attacker.pipeline(100, 11, fetch().setMaxWaitMs(KafkaFloods.LONG_MS).setSessionEpoch(-1));
  }

  private static FetchRequestData fetch() {
    return KafkaFloods.fetch(Attacker.PARTITIONS).setReplicaId(2);
  }
}
