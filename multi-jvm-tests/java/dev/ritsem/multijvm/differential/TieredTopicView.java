package dev.ritsem.multijvm.differential;

import dev.ritsem.multijvm.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** What clients see of tiered topics of one node, as text by step. */
final class TieredTopicView implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration EMPTY_POLL = Duration.ofSeconds(3);

  /** Recent, because Ritsem closes segments that are older than segment.ms without an append. */
  private static final long START_MS = System.currentTimeMillis();

  /** Ten records are a segment of the smallest size that Apache Kafka allows. */
  private static final int VALUE_BYTES = 104_000;

  private static final int RECORDS = 45;
  private static final int COPIED = 40;
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final TopicPartition UNUSED = new TopicPartition("unused", 0);
  private static final TopicPartition SMALL = new TopicPartition("small", 0);
  private static final Map<String, String> TIERED =
      Map.of(
          "remote.storage.enable",
          "true",
          "segment.bytes",
          "1048576",
          "local.retention.bytes",
          "1",
          "retention.ms",
          "-1");

  private final String servers;
  private final Admin admin;
  private final Map<String, String> seen = new LinkedHashMap<>();

  TieredTopicView(String servers) {
    this.servers = servers;
    this.admin = Admin.create(Map.of("bootstrap.servers", servers));
  }

  @Override
  public void close() {
    admin.close();
  }

  private interface Request {
    KafkaFuture<?> send();
  }

  /** Notes the result of a request, or its error with the message. */
  private void note(String step, Request request) {
    String result;
    try {
      result = String.valueOf(request.send().get(LIMIT.toSeconds(), TimeUnit.SECONDS));
    } catch (ExecutionException e) {
      result = String.valueOf(e.getCause());
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError(step + " has no response", e);
    }
    seen.put(step, result);
  }

  /** Reads at all borders of a topic of which the local disk has only the end, and deletes. */
  Map<String, String> readAndDelete() {
    note("create", () -> create("orders", TIERED));
    note("create unused", () -> create("unused", TIERED));
    note("create small", () -> create("small", TIERED));
    produce("orders", RECORDS);
    produce("small", 3);
    Deadline.in(LIMIT)
        .await(
            "only the active segment is local",
            () -> offset(ORDERS, OffsetSpec.earliestLocal()) == COPIED,
            () -> String.valueOf(offset(ORDERS, OffsetSpec.earliestLocal())));
    offsets("", ORDERS);
    offsets("unused: ", UNUSED);
    offsets("small: ", SMALL);
    for (long offset : List.of(0, 1, 9, 10, COPIED - 1, COPIED, RECORDS - 1, RECORDS, 46)) {
      seen.put("fetch " + offset, fetch(offset));
    }
    delete(15);
    seen.put("fetch 14 after deletion", fetch(14));
    seen.put("fetch 15 after deletion", fetch(15));
    offsets("after deletion: ", ORDERS);
    delete(RECORDS + 1);
    delete(COPIED + 2);
    offsets("after deletion of local records: ", ORDERS);
    delete(-1);
    offsets("empty: ", ORDERS);
    // Here Apache Kafka names deleted records: see docs/reference/kafka-compatibility.md.
    seen.keySet()
        .removeAll(
            List.of(
                "after deletion of local records: latest tiered",
                "empty: latest tiered",
                "empty: max timestamp"));
    return seen;
  }

  private KafkaFuture<Void> create(String topic, Map<String, String> configs) {
    return admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs))).all();
  }

  private void delete(long before) {
    note(
        "delete before " + before,
        () ->
            Objects.requireNonNull(
                    admin
                        .deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(before)))
                        .lowWatermarks()
                        .get(ORDERS))
                .thenApply(deleted -> deleted.lowWatermark()));
  }

  private void produce(String topic, int records) {
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", servers),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      for (int i = 0; i < records; i++) {
        // One by one, so that all batches are equally large.
        producer
            .send(new ProducerRecord<>(topic, 0, START_MS + i, null, new byte[VALUE_BYTES]))
            .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      }
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new AssertionError("a record was not written", e);
    }
  }

  private long offset(TopicPartition partition, OffsetSpec spec) {
    try {
      return admin
          .listOffsets(Map.of(partition, spec))
          .partitionResult(partition)
          .get(LIMIT.toSeconds(), TimeUnit.SECONDS)
          .offset();
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new AssertionError("no offset", e);
    }
  }

  private void offsets(String when, TopicPartition partition) {
    Map<String, OffsetSpec> specs = new LinkedHashMap<>();
    specs.put("latest", OffsetSpec.latest());
    specs.put("earliest", OffsetSpec.earliest());
    specs.put("max timestamp", OffsetSpec.maxTimestamp());
    specs.put("earliest local", OffsetSpec.earliestLocal());
    specs.put("latest tiered", OffsetSpec.latestTiered());
    specs.put("earliest pending upload", OffsetSpec.earliestPendingUpload());
    for (int record : List.of(-1, 0, 7, 10, COPIED - 1, COPIED, RECORDS - 1, RECORDS)) {
      specs.put("at time " + record, OffsetSpec.forTimestamp(START_MS + record));
    }
    specs.forEach((name, spec) ->
        note(
            when + name,
            () -> admin.listOffsets(Map.of(partition, spec)).partitionResult(partition)));
  }

  /** The offsets of the first response with records, the exception, or nothing. */
  private String fetch(long offset) {
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                servers,
                "auto.offset.reset",
                "none",
                "max.partition.fetch.bytes",
                1),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.assign(List.of(ORDERS));
      consumer.seek(ORDERS, offset);
      List<Long> offsets = new ArrayList<>();
      Duration limit = offset < RECORDS ? LIMIT : EMPTY_POLL;
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(limit)) {
        offsets.add(record.offset());
      }
      return offsets.toString();
    } catch (KafkaException e) {
      return e.getClass().getSimpleName();
    }
  }

  /** Creates and changes topics with settings that contradict each other. */
  Map<String, String> changeSettings() {
    for (String settings :
        List.of(
            "cleanup.policy=compact",
            "cleanup.policy=compact,delete",
            "retention.ms=1000 local.retention.ms=2000",
            "retention.ms=1000 local.retention.ms=-1",
            "retention.bytes=1000 local.retention.bytes=2000",
            "retention.bytes=1000 local.retention.bytes=-1",
            "local.retention.ms=-3",
            "remote.log.copy.disable=true retention.ms=1000 local.retention.ms=10",
            "remote.log.copy.disable=true",
            "remote.log.delete.on.disable=true")) {
      for (boolean tiered : List.of(true, false)) {
        Map<String, String> configs = new LinkedHashMap<>(pairs(settings));
        configs.put("remote.storage.enable", Boolean.toString(tiered));
        note("create with " + configs, () -> create("settings-" + seen.size(), configs));
      }
    }
    note("create", () -> create("changed", Map.of("remote.storage.enable", "true")));
    for (String change :
        List.of(
            "cleanup.policy=compact",
            "remote.storage.enable=false",
            "remote.storage.enable=false remote.log.copy.disable=true",
            "remote.log.copy.disable=true",
            "remote.log.copy.disable=false",
            "remote.storage.enable=false remote.log.delete.on.disable=true",
            "remote.storage.enable=true",
            "remote.storage.enable=true cleanup.policy=compact")) {
      note("change " + change, () -> alter(pairs(change)));
    }
    return seen;
  }

  private static Map<String, String> pairs(String text) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String pair : text.split(" ", -1)) {
      int at = pair.indexOf('=');
      pairs.put(pair.substring(0, at), pair.substring(at + 1));
    }
    return pairs;
  }

  private KafkaFuture<Void> alter(Map<String, String> configs) {
    List<AlterConfigOp> operations = new ArrayList<>();
    configs.forEach((name, value) ->
        operations.add(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
    return admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "changed"), operations))
        .all();
  }
}
