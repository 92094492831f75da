package dev.ritsem.tool.cli.connect;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.ritsem.client.Admin;
import dev.ritsem.client.AdminSettings;
import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.client.internal.settings.AdminKeys;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClientSettingsFile;
import dev.ritsem.tool.connect.MirrorSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Compares the positions of MirrorMaker with what the source has. */
final class MirrorProgress implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(500);
  private static final int EMPTY_POLLS_MAX = 20;
  private static final Duration CLOSE = Duration.ofSeconds(1);
  private static final String CONNECTOR = "MirrorSourceConnector";
  private static final JsonMapper JSON = JsonMapper.builder().build();

  /** A transaction ends with a marker, which is no record: a few offsets more prove nothing. */
  private static final long MARKERS_MAX = 1_000;

  private final Admin source;
  private final KafkaConsumer<String, String> sourceRecords;
  private final KafkaConsumer<String, String> positions;
  private final Pattern topics;
  private final Pattern excluded = anyOf(MirrorSettings.EXCLUDED);

  /** The offset of the last copied record of each partition. */
  private final Map<TopicPartition, Long> copied = new HashMap<>();

  /**
   * What is copied.
   *
   * @param topics how many are copied
   * @param behind how many records are not, at most
   */
  record Reading(int topics, long behind) {}

  /** Offsets of the source that are not copied. */
  private record Range(long next, long end) {
    long size() {
      return end - next;
    }
  }

  MirrorProgress(
      Map<String, String> sourceClient, Map<String, String> targetClient, List<String> topics) {
    this.source =
        Admin.create(AdminSettings.create(ClientSettingsFile.known(AdminKeys.ALL, sourceClient)));
    this.sourceRecords = consumer(sourceClient);
    this.positions = consumer(targetClient);
    this.topics = anyOf(topics);
  }

  private static KafkaConsumer<String, String> consumer(Map<String, String> client) {
    Map<String, Object> properties = new HashMap<>(client);
    properties.put("isolation.level", "read_committed");
    properties.put("max.partition.fetch.bytes", 1_000);
    properties.put("allow.auto.create.topics", "false");
    return new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
  }

  private static Pattern anyOf(Collection<String> patterns) {
    return Pattern.compile(String.join("|", patterns));
  }

  /** Topics that the target has lost although MirrorMaker would continue in their middle. */
  List<String> deletedCopies() throws InterruptedException {
    readPositions();
    Set<String> begun =
        copied.keySet().stream()
            .map(TopicPartition::topic)
            .collect(Collectors.toCollection(HashSet::new));
    if (begun.isEmpty()) {
      return List.of();
    }
    begun.removeAll(positions.listTopics().keySet());
    try {
      return sourceTopics().stream().filter(begun::contains).sorted().toList();
    } catch (ExecutionException e) {
      throw ToolException.of(e);
    }
  }

  private List<String> sourceTopics() throws ExecutionException, InterruptedException {
    return source.listTopics().toCompletableFuture().get().stream()
        .filter(topic -> !topic.isInternal())
        .map(TopicListing::name)
        .filter(name -> topics.matcher(name).matches() && !excluded.matcher(name).matches())
        .toList();
  }

  Reading read() throws InterruptedException {
    readPositions();
    try {
      List<String> names = sourceTopics();
      List<TopicPartition> partitions = new ArrayList<>();
      for (TopicDescription topic : source.describeTopics(names).toCompletableFuture().get()) {
        topic
            .partitions()
            .forEach(one -> partitions.add(new TopicPartition(topic.name(), one.partition())));
      }
      Map<TopicPartition, Long> starts = offsets(partitions, OffsetQuery.earliest());
      Map<TopicPartition, Long> ends = offsets(partitions, OffsetQuery.latest());
      Map<TopicPartition, Range> left = new HashMap<>();
      ends.forEach((partition, end) -> {
        long position =
            Math.max(starts.getOrDefault(partition, 0L), copied.getOrDefault(partition, -1L) + 1);
        if (position < end) {
          left.put(partition, new Range(position, end));
        }
      });
      return new Reading(names.size(), behind(left));
    } catch (ExecutionException e) {
      throw ToolException.of(e);
    }
  }

  private Map<TopicPartition, Long> offsets(List<TopicPartition> partitions, OffsetQuery spec)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, OffsetQuery> wanted = new HashMap<>();
    partitions.forEach(partition -> wanted.put(partition, spec));
    Map<TopicPartition, Long> offsets = new HashMap<>();
    // Also what is behind an open transaction has to be copied.
    source
        .listOffsets(wanted)
        .toCompletableFuture()
        .get()
        .forEach((partition, found) -> offsets.put(partition, found.offset()));
    return offsets;
  }

  /** Reads what MirrorMaker has written about its positions since the last reading. */
  private void readPositions() {
    if (positions.assignment().isEmpty()) {
      if (!positions.listTopics().containsKey(MirrorSettings.OFFSETS_TOPIC)) {
        return;
      }
      List<TopicPartition> all = List.of(new TopicPartition(MirrorSettings.OFFSETS_TOPIC, 0));
      positions.assign(all);
      positions.seekToBeginning(all);
    }
    // A slow first fetch must not look like an empty topic.
    int empty = 0;
    do {
      ConsumerRecords<String, String> records = positions.poll(POLL);
      records.forEach(this::add);
      empty += records.isEmpty() ? 1 : 0;
    } while (empty == 0 || (empty < EMPTY_POLLS_MAX && !hasAllPositions()));
  }

  private boolean hasAllPositions() {
    return positions.assignment().stream()
        .allMatch(one -> positions.currentLag(one).orElse(1) == 0);
  }

  private void add(ConsumerRecord<String, String> position) {
    try {
      // ["MirrorSourceConnector",{"cluster":"source","partition":0,"topic":"orders"}]
      JsonNode key = JSON.readTree(position.key());
      JsonNode place = key.path(1);
      // Another connector keeps the positions of groups here.
      if (key.path(0).asText().equals(CONNECTOR) && position.value() != null) {
        copied.put(
            new TopicPartition(place.path("topic").asText(), place.path("partition").asInt()),
            JSON.readTree(position.value()).path("offset").asLong());
      }
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(
          "%s contains a record that MirrorMaker did not write"
              .formatted(MirrorSettings.OFFSETS_TOPIC),
          e);
    }
  }

  /** Counts the offsets, unless only markers of transactions are there. */
  private long behind(Map<TopicPartition, Range> left) {
    Map<TopicPartition, Range> nearlyDone = new HashMap<>(left);
    nearlyDone.values().removeIf(range -> range.size() > MARKERS_MAX);
    long behind = left.values().stream().mapToLong(Range::size).sum();
    if (!nearlyDone.isEmpty()) {
      sourceRecords.assign(nearlyDone.keySet());
      nearlyDone.forEach((partition, range) -> sourceRecords.seek(partition, range.next()));
      Set<TopicPartition> withRecords = sourceRecords.poll(POLL).partitions();
      nearlyDone.keySet().removeAll(withRecords);
      for (Map.Entry<TopicPartition, Range> one : nearlyDone.entrySet()) {
        long skipped = sourceRecords.position(one.getKey()) - one.getValue().next();
        behind -= Math.min(one.getValue().size(), skipped);
      }
    }
    return behind;
  }

  @Override
  public void close() {
    source.close();
    sourceRecords.close(CloseOptions.timeout(CLOSE));
    positions.close(CloseOptions.timeout(CLOSE));
  }
}
