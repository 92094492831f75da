package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * What applications and operators do with a cluster in a long time: records of all compressions,
 * transactions, commits, a share group, compaction, retention, and changes of topics, users and
 * quotas. All from a seed. Meanwhile the node may end and come back.
 */
final class MixedUse implements AutoCloseable {
  private static final String PLAIN = "use-plain";
  private static final String COMPACTED = "use-compacted";
  private static final String LIMITED = "use-limited";
  private static final List<String> TOPICS = List.of(PLAIN, COMPACTED, LIMITED);
  private static final String GROUP = "use";
  private static final String TRANSACTIONAL_ID = "use";
  private static final int PARTITIONS = 3;
  private static final int KEYS = 1_000;
  private static final int BURST_MAX = 40;
  private static final int VALUE_BYTES_MAX = 2_000;
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** However long the node is gone. */
  private static final int PATIENCE_MS = 600_000;

  /** One of so many bursts is followed by a change of the metadata. */
  private static final int BURSTS_PER_CHANGE = 50;

  private final Random random;
  private final Admin admin;
  private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
  private final KafkaProducer<byte[], byte[]> transactional;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private final KafkaShareConsumer<byte[], byte[]> worker;
  private int changes;

  /** Each record has a number of its own. */
  private long records;

  /** Where a record of {@link #PLAIN} is, by its number. */
  private final Map<Long, Place> acknowledged = new HashMap<>();

  private record Place(int partition, long offset) {}

  MixedUse(String bootstrap, Random random) throws Exception {
    this.random = random;
    Map<String, Object> client = Map.of("bootstrap.servers", bootstrap);
    this.admin = Admin.create(client);
    admin
        .createTopics(
            List.of(
                topic(PLAIN, Map.of()),
                topic(
                    COMPACTED,
                    Map.of(
                        "cleanup.policy", "compact",
                        "segment.bytes", "1048576",
                        "min.cleanable.dirty.ratio", "0.1")),
                topic(LIMITED, Map.of("segment.bytes", "1048576", "retention.bytes", "4194304"))))
        .all()
        .get();
    for (String compression : List.of("none", "gzip", "lz4", "snappy", "zstd")) {
      producers.add(producer(client, Map.of("compression.type", compression, "linger.ms", 5)));
    }
    this.transactional =
        producer(
            client,
            Map.of("transactional.id", TRANSACTIONAL_ID, "transaction.timeout.ms", PATIENCE_MS));
    transactional.initTransactions();
    Map<String, Object> reader = new HashMap<>(client);
    reader.put("group.id", GROUP);
    reader.put("auto.offset.reset", "earliest");
    reader.put("enable.auto.commit", false);
    this.consumer =
        new KafkaConsumer<>(reader, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.subscribe(TOPICS);
    this.worker =
        new KafkaShareConsumer<>(
            Map.of("bootstrap.servers", bootstrap, "group.id", "use-shared"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer());
    worker.subscribe(List.of(PLAIN));
  }

  /** Returns when a node that has started knows the group and the transactions. */
  static void awaitLoaded(String bootstrap) throws ExecutionException, InterruptedException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata().get();
      admin.describeTransactions(List.of(TRANSACTIONAL_ID)).all().get();
    }
  }

  private static NewTopic topic(String name, Map<String, String> configs) {
    return new NewTopic(name, PARTITIONS, (short) 1).configs(configs);
  }

  private static KafkaProducer<byte[], byte[]> producer(
      Map<String, Object> client, Map<String, Object> own) {
    Map<String, Object> all = new HashMap<>(client);
    all.put("delivery.timeout.ms", PATIENCE_MS);
    all.put("max.block.ms", PATIENCE_MS);
    all.putAll(own);
    return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
  }

  /** Uses the cluster for that long. */
  void run(Duration duration) throws Exception {
    Stopwatch watch = Stopwatch.start();
    for (int burst = 1; watch.elapsed().compareTo(duration) < 0; burst++) {
      send(producers.get(random.nextInt(producers.size())));
      transactional.beginTransaction();
      send(transactional);
      if (random.nextInt(5) == 0) {
        transactional.abortTransaction();
      } else {
        transactional.commitTransaction();
      }
      consumer.poll(PAUSE);
      consumer.commitSync(Duration.ofMillis(PATIENCE_MS));
      worker.poll(PAUSE);
      if (burst % BURSTS_PER_CHANGE == 0) {
        change();
      }
    }
  }

  private void send(KafkaProducer<byte[], byte[]> producer)
      throws ExecutionException, InterruptedException {
    Map<Long, Future<RecordMetadata>> sent = new HashMap<>();
    for (int i = random.nextInt(BURST_MAX); i >= 0; i--) {
      byte[] key = Integer.toString(random.nextInt(KEYS)).getBytes(StandardCharsets.UTF_8);
      byte[] value = new byte[Long.BYTES + random.nextInt(VALUE_BYTES_MAX)];
      random.nextBytes(value);
      ByteBuffer.wrap(value).putLong(records);
      String topic = TOPICS.get(random.nextInt(TOPICS.size()));
      sent.put(records++, producer.send(new ProducerRecord<>(topic, key, value)));
    }
    for (Map.Entry<Long, Future<RecordMetadata>> one : sent.entrySet()) {
      RecordMetadata stored = one.getValue().get();
      if (stored.topic().equals(PLAIN)) {
        acknowledged.put(one.getKey(), new Place(stored.partition(), stored.offset()));
      }
    }
  }

  /** Each acknowledged record is in its place, and nowhere else. */
  void check() {
    List<TopicPartition> partitions =
        IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(PLAIN, i)).toList();
    consumer.unsubscribe();
    consumer.assign(partitions);
    consumer.seekToBeginning(partitions);
    Map<TopicPartition, Long> starts = consumer.beginningOffsets(partitions);
    Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
    Map<Long, Place> found = new HashMap<>();
    while (partitions.stream().anyMatch(id -> consumer.position(id) < ends.getOrDefault(id, 0L))) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(PAUSE)) {
        long number = ByteBuffer.wrap(record.value()).getLong();
        Place place = new Place(record.partition(), record.offset());
        assertThat(found.put(number, place)).as("another copy of record %d", number).isNull();
      }
    }
    Map<Long, Place> expected = new HashMap<>(acknowledged);
    expected
        .values()
        .removeIf(one ->
            one.offset() < starts.getOrDefault(new TopicPartition(PLAIN, one.partition()), 0L));
    assertThat(found).containsAllEntriesOf(expected);
  }

  /** Each kind of change in turn. */
  private void change() throws ExecutionException, InterruptedException {
    int number = changes++;
    String name = "use-" + number / 6;
    switch (number % 6) {
      case 0 -> admin.createTopics(List.of(topic(name, Map.of()))).all().get();
      case 1 ->
          admin
              .createPartitions(Map.of(name, NewPartitions.increaseTo(PARTITIONS + 1)))
              .all()
              .get();
      case 2 ->
          admin
              .alterUserScramCredentials(
                  List.of(
                      new UserScramCredentialUpsertion(
                          name,
                          new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4_096),
                          "secret")))
              .all()
              .get();
      case 3 ->
          admin
              .alterClientQuotas(
                  List.of(
                      new ClientQuotaAlteration(
                          new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, name)),
                          List.of(
                              new ClientQuotaAlteration.Op("consumer_byte_rate", 1e6 + number)))))
              .all()
              .get();
      case 4 ->
          admin
              .deleteRecords(
                  Map.of(new TopicPartition(PLAIN, 0), RecordsToDelete.beforeOffset(number)))
              .all()
              .get();
      default -> {
        if (random.nextBoolean()) {
          admin.deleteTopics(List.of(name)).all().get();
        }
      }
    }
  }

  /** From now on neither compaction nor retention changes the topics. */
  void keepAll() throws ExecutionException, InterruptedException {
    String forever = Long.toString(Long.MAX_VALUE);
    set(COMPACTED, Map.of("min.compaction.lag.ms", forever));
    set(LIMITED, Map.of("retention.bytes", "-1", "retention.ms", "-1"));
  }

  private void set(String topic, Map<String, String> configs)
      throws ExecutionException, InterruptedException {
    List<AlterConfigOp> changed =
        configs.entrySet().stream()
            .map(one ->
                new AlterConfigOp(
                    new ConfigEntry(one.getKey(), one.getValue()), AlterConfigOp.OpType.SET))
            .toList();
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), changed))
        .all()
        .get();
  }

  @Override
  public void close() {
    producers.forEach(KafkaProducer::close);
    transactional.close();
    consumer.close();
    worker.close();
    admin.close();
  }
}
