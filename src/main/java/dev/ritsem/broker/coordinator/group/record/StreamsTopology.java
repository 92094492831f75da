package dev.ritsem.broker.coordinator.group.record;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;

/**
 * The topology of a Kafka Streams application as its clients send it. Immutable; the same topics in
 * another order are another topology, because clients sort them.
 */
public record StreamsTopology(int epoch, List<Subtopology> subtopologies) {
  public StreamsTopology {
    subtopologies = List.copyOf(subtopologies);
  }

  /** Whether the other one has the same epoch and subtopologies, in any order. */
  public boolean isSameAs(StreamsTopology other) {
    return epoch == other.epoch && sortedById().equals(other.sortedById());
  }

  private List<Subtopology> sortedById() {
    return subtopologies.stream().sorted(Comparator.comparing(Subtopology::id)).toList();
  }

  /**
   * A part of the topology whose nodes are connected. Each partition of its source topics is a
   * task.
   *
   * @param sourceTopics topics of the user
   * @param sourceTopicRegex patterns of source topics
   * @param changelogTopics internal topics with the changes of state stores
   * @param repartitionSinkTopics internal topics that it writes
   * @param repartitionSourceTopics internal topics that it reads
   */
  public record Subtopology(
      String id,
      List<String> sourceTopics,
      List<String> sourceTopicRegex,
      List<InternalTopic> changelogTopics,
      List<String> repartitionSinkTopics,
      List<InternalTopic> repartitionSourceTopics,
      List<CopartitionGroup> copartitionGroups) {
    public Subtopology {
      sourceTopics = List.copyOf(sourceTopics);
      sourceTopicRegex = List.copyOf(sourceTopicRegex);
      changelogTopics = List.copyOf(changelogTopics);
      repartitionSinkTopics = List.copyOf(repartitionSinkTopics);
      repartitionSourceTopics = List.copyOf(repartitionSourceTopics);
      copartitionGroups = List.copyOf(copartitionGroups);
    }

    /** The topics that it reads: those of the user, then repartition topics. */
    public List<String> inputs() {
      List<String> inputs = new ArrayList<>(sourceTopics);
      repartitionSourceTopics.forEach(topic -> inputs.add(topic.name()));
      return inputs;
    }

    /** Whether its tasks have state stores, so that copies of them are useful. */
    public boolean hasState() {
      return !changelogTopics.isEmpty();
    }
  }

  /**
   * A topic that the broker creates for the application.
   *
   * @param partitions 0 if the broker decides; always 0 for changelog topics
   * @param replicationFactor 0 for the broker's default
   * @param configs must not be changed later; not copied, because each resolution repeats them
   */
  public record InternalTopic(
      String name, int partitions, short replicationFactor, SortedMap<String, String> configs) {
    public InternalTopic {
      configs = Collections.unmodifiableSortedMap(configs);
    }
  }

  /** Source topics that need equal partition counts, as indexes into the subtopology's lists. */
  public record CopartitionGroup(
      List<Short> sourceTopics, List<Short> sourceTopicRegex, List<Short> repartitionSourceTopics) {
    public CopartitionGroup {
      sourceTopics = List.copyOf(sourceTopics);
      sourceTopicRegex = List.copyOf(sourceTopicRegex);
      repartitionSourceTopics = List.copyOf(repartitionSourceTopics);
    }
  }
}
