package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.Endpoint;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.Subtopology;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.streams.StreamsHeartbeatResult.EndpointPartitions;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The members that answer interactive queries, and their partitions (KIP-535). Each change has a
 * higher epoch, by which members notice that theirs is old. Not logged.
 */
final class StreamsEndpoints {
  private static final int MS_PER_S = 1_000;

  /** A {@link Server} with its endpoint and three empty sets. */
  private static final int SERVER_BYTES = 300;

  private static final int TASK_BYTES = 64;

  private Assignment current = Assignment.NONE;
  private int epoch;

  /** Of the current subtopologies; see {@link #inputsOf}. */
  private Map<String, List<InputTopic>> inputs = Map.of();

  private long inputBytes;
  private long topicsVersion;

  private record InputTopic(String name, int partitions) {}

  private record Server(Endpoint endpoint, AssignedTasks tasks) {
    long heapBytes() {
      long count = (long) tasks.active().size() + tasks.standby().size() + tasks.warmup().size();
      return SERVER_BYTES + HeapSize.of(endpoint.host()) + count * TASK_BYTES;
    }
  }

  /**
   * What the partitions follow from. It shares its parts with the group's state, whereas the
   * partitions themselves can be many times as large as the group.
   */
  private record Assignment(
      List<Server> servers, List<Subtopology> subtopologies, long topicsHash) {
    static final Assignment NONE = new Assignment(List.of(), List.of(), 0);
  }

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

  /**
   * Follows the members. Returns an immutable view, which computes each element when it is read.
   */
  List<EndpointPartitions> update(StreamsGroupCore core) {
    Assignment now = assignmentOf(core.state());
    epoch += now.equals(current) ? 0 : 1;
    if (!now.subtopologies().equals(current.subtopologies())
        || topicsVersion != core.topicsVersion()) {
      topicsVersion = core.topicsVersion();
      inputs = inputsOf(now.subtopologies(), core);
      inputBytes = HeapSize.of(inputs);
    }
    current = now;
    return new View(now.servers(), inputs, inputBytes);
  }

  /** The endpoints at one moment. */
  static final class View extends AbstractList<EndpointPartitions> {
    private final List<Server> servers;
    private final Map<String, List<InputTopic>> inputs;
    private final long inputBytes;

    private View(List<Server> servers, Map<String, List<InputTopic>> inputs, long inputBytes) {
      this.servers = servers;
      this.inputs = inputs;
      this.inputBytes = inputBytes;
    }

    @Override
    public EndpointPartitions get(int index) {
      Server server = servers.get(index);
      SortedSet<TaskId> copies = new TreeSet<>(server.tasks().standby());
      copies.addAll(server.tasks().warmup());
      return new EndpointPartitions(
          server.endpoint(),
          partitions(inputs, server.tasks().active()),
          partitions(inputs, copies));
    }

    @Override
    public int size() {
      return servers.size();
    }

    /** Includes what it shares with the group, which may drop that at any time. */
    long heapBytes() {
      return inputBytes + servers.stream().mapToLong(Server::heapBytes).sum();
    }
  }

  private static Assignment assignmentOf(StreamsGroupState state) {
    List<Server> servers = new ArrayList<>();
    for (StreamsMember member : state.members()) {
      Endpoint endpoint = member.requireMetadata().userEndpoint();
      if (endpoint != null) {
        servers.add(new Server(endpoint, member.current().assigned()));
      }
    }
    StreamsTopology topology = state.topology();
    StreamsGroupMetadata group = state.group();
    return servers.isEmpty()
        ? Assignment.NONE
        : new Assignment(
            servers,
            topology == null ? List.of() : topology.subtopologies(),
            group == null ? 0 : group.metadataHash());
  }

  /**
   * The input topics by subtopology. Kafka Streams reads a topic in one subtopology only. If
   * several name it, it counts for the first, so that a partition is listed once for each copy of
   * one task.
   */
  private static Map<String, List<InputTopic>> inputsOf(
      List<Subtopology> subtopologies, StreamsGroupCore core) {
    Map<String, List<InputTopic>> inputs = new HashMap<>();
    Set<String> seen = new HashSet<>();
    for (Subtopology subtopology : subtopologies) {
      inputs.put(
          subtopology.id(),
          subtopology.inputs().stream()
              .filter(seen::add)
              .map(name -> new InputTopic(name, core.partitions(name)))
              .toList());
    }
    return inputs;
  }

  /** The partitions of the input topics that belong to the tasks. */
  private static SortedMap<String, SortedSet<Integer>> partitions(
      Map<String, List<InputTopic>> inputs, SortedSet<TaskId> tasks) {
    SortedMap<String, SortedSet<Integer>> partitions = new TreeMap<>();
    for (Map.Entry<String, List<Integer>> subtopology : TaskId.bySubtopology(tasks).entrySet()) {
      List<Integer> numbers = subtopology.getValue();
      for (InputTopic topic : inputs.getOrDefault(subtopology.getKey(), List.of())) {
        numbers.stream()
            .takeWhile(number -> number < topic.partitions())
            .forEach(
                number ->
                    partitions.computeIfAbsent(topic.name(), first -> new TreeSet<>()).add(number));
      }
    }
    return partitions;
  }
}
