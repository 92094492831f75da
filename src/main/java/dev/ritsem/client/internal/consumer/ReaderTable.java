package dev.ritsem.client.internal.consumer;

import com.google.re2j.Pattern;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.cluster.PartitionMetadata;
import dev.ritsem.client.internal.cluster.TopicMetadata;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of a plan: the named ones, and those of its topics, including partitions that are
 * added later.
 */
final class ReaderTable {
  private final ReadPlan plan;
  private final MetadataCore metadata;
  private final Map<TopicPartition, PartitionReader> readers = new LinkedHashMap<>();
  private final Set<String> knownTopics = new HashSet<>();

  /** Whether the topics were matched against the pattern. */
  private boolean hadMetadata;

  private final Set<TopicPartition> paused = new HashSet<>();

  ReaderTable(ReadPlan plan, MetadataCore metadata) {
    this.plan = plan;
    this.metadata = metadata;
    plan.topics().forEach(metadata::want);
    plan.pattern().ifPresent(pattern -> metadata.wantAll());
    plan.partitions()
        .forEach((partition, start) -> {
          metadata.want(partition.topic());
          readers.put(partition, reader(partition, start));
        });
  }

  private PartitionReader reader(TopicPartition partition, Position start) {
    return reader(partition, start, plan.stopOf(partition).orElse(null));
  }

  private PartitionReader reader(
      TopicPartition partition, Position start, @Nullable Position stop) {
    return new PartitionReader(partition, start, stop, paused.contains(partition));
  }

  /** Adds a partition to those of the plan. */
  void add(TopicPartition partition, Position start) {
    metadata.want(partition.topic());
    readers.put(partition, reader(partition, start));
  }

  /** Removes a partition; null if it was not read. */
  @Nullable PartitionReader remove(TopicPartition partition) {
    PartitionReader removed = readers.remove(partition);
    if (removed != null) {
      removed.drop();
    }
    return removed;
  }

  /** Null if it is not read. */
  @Nullable PartitionReader get(TopicPartition partition) {
    return readers.get(partition);
  }

  /** Replaces a reader by another one with a new position and the same end. */
  void replace(PartitionReader reader, Position start) {
    reader.drop();
    readers.put(reader.partition, reader(reader.partition, start, reader.end().orElse(null)));
  }

  /** A partition stays paused when it is removed and added again. */
  void pause(TopicPartition partition, boolean value) {
    if (value) {
      paused.add(partition);
    } else {
      paused.remove(partition);
    }
    PartitionReader reader = readers.get(partition);
    if (reader != null) {
      reader.paused(value);
    }
  }

  Collection<PartitionReader> all() {
    return readers.values();
  }

  /**
   * Adds partitions that are new in the metadata.
   *
   * @return a topic that can never be read; null if there is none
   */
  @Nullable TopicMetadata adopt() {
    plan.pattern().ifPresent(this::adopt);
    for (String topic : plan.topics()) {
      TopicMetadata known = metadata.current().usable(topic);
      if (known != null) {
        adopt(known);
        continue;
      }
      TopicMetadata found = metadata.current().topic(topic);
      if (found != null && found.error() != ErrorCode.NONE && !found.error().retriable()) {
        return found;
      }
    }
    return null;
  }

  private void adopt(Pattern pattern) {
    boolean first = !hadMetadata;
    for (TopicMetadata topic : metadata.current().topics()) {
      if (topic.isUsable() && !topic.internal() && pattern.matches(topic.name())) {
        adopt(topic, first ? plan.topicStart() : Position.earliest());
      }
    }
    hadMetadata |= metadata.current().isKnown();
  }

  private void adopt(TopicMetadata topic) {
    // Partitions that are added later have no stop offset.
    boolean first = knownTopics.add(topic.name());
    adopt(topic, first ? plan.topicStart() : Position.earliest());
  }

  private void adopt(TopicMetadata topic, Position start) {
    for (PartitionMetadata partition : topic.partitions()) {
      readers.computeIfAbsent(
          new TopicPartition(topic.name(), partition.partition()), name -> reader(name, start));
    }
  }

  /** Whether start and end of every partition are known. */
  boolean isResolved() {
    return everyReader(PartitionReader::isResolved);
  }

  /** Whether every partition is at its stop. */
  boolean isDone() {
    return plan.isBounded() && everyReader(PartitionReader::isDone);
  }

  private boolean everyReader(Predicate<PartitionReader> condition) {
    boolean known = plan.pattern().isEmpty() || hadMetadata;
    return known
        && knownTopics.containsAll(plan.topics())
        && readers.values().stream().allMatch(condition);
  }

  /** Topics without metadata, and partitions without start or end. */
  List<String> unresolved() {
    List<String> unresolved = new ArrayList<>(plan.topics());
    unresolved.removeAll(knownTopics);
    readers.values().stream()
        .filter(reader -> !reader.isResolved())
        .forEach(reader -> unresolved.add(reader.partition.toString()));
    return unresolved;
  }

  /** The next offset to deliver of each partition with a known position. */
  Map<TopicPartition, Long> positions() {
    Map<TopicPartition, Long> positions = new HashMap<>();
    readers.forEach((partition, reader) -> {
      if (reader.hasPosition()) {
        positions.put(partition, reader.deliveredPosition());
      }
    });
    return positions;
  }

  /** The number of records between position and end of each partition, as of the last response. */
  Map<TopicPartition, Long> lag() {
    Map<TopicPartition, Long> lag = new HashMap<>();
    readers.forEach((partition, reader) -> {
      if (reader.lag() >= 0) {
        lag.put(partition, reader.lag());
      }
    });
    return lag;
  }
}
