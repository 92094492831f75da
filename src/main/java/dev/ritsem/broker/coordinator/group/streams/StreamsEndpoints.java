package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.Endpoint;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.Subtopology;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.streams.StreamsHeartbeatResult.EndpointPartitions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The members that answer interactive queries, and their partitions (KIP-535). Each change has a
 * higher epoch, by which members notice that theirs is old. Not logged.
 */
final class StreamsEndpoints {
  private static final int MS_PER_S = 1_000;

  /** The list itself can be several times as large as the group. */
  private UUID digest = digestOf(List.of());

  private int epoch;

  /**
   * The group was loaded: later epochs have to differ from those of the previous coordinator, which
   * are at most as many as seconds have passed.
   */
  void loaded(long nowMs) {
    epoch = (int) (nowMs / MS_PER_S % Integer.MAX_VALUE);
  }

  int epoch() {
    return epoch;
  }

  /** Computes the partitions from the assignment of the members. */
  List<EndpointPartitions> update(StreamsGroupCore core) {
    List<EndpointPartitions> now = new ArrayList<>();
    for (StreamsMember member : core.state().members()) {
      Endpoint endpoint = member.requireMetadata().userEndpoint();
      if (endpoint != null) {
        SortedSet<TaskId> copies = new TreeSet<>(member.current().assigned().standby());
        copies.addAll(member.current().assigned().warmup());
        now.add(
            new EndpointPartitions(
                endpoint,
                partitions(core, member.current().assigned().active()),
                partitions(core, copies)));
      }
    }
    UUID next = digestOf(now);
    if (!next.equals(digest)) {
      digest = next;
      epoch++;
    }
    return now;
  }

  private static UUID digestOf(List<EndpointPartitions> endpoints) {
    return UUID.nameUUIDFromBytes(endpoints.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** The partitions of the input topics that belong to the tasks. */
  private static SortedMap<String, SortedSet<Integer>> partitions(
      StreamsGroupCore core, Collection<TaskId> tasks) {
    SortedMap<String, SortedSet<Integer>> partitions = new TreeMap<>();
    StreamsTopology topology = core.state().topology();
    if (topology == null) {
      return partitions;
    }
    for (TaskId task : tasks) {
      for (Subtopology subtopology : topology.subtopologies()) {
        if (subtopology.id().equals(task.subtopologyId())) {
          for (String topic : subtopology.inputs()) {
            if (task.partition() < core.partitions(topic)) {
              partitions.computeIfAbsent(topic, name -> new TreeSet<>()).add(task.partition());
            }
          }
        }
      }
    }
    return partitions;
  }
}
