package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.Endpoint;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.Subtopology;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.streams.StreamsHeartbeatResult.EndpointPartitions;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members that answer interactive queries, and their partitions (KIP-535). Each change has a
 * higher epoch, by which members notice that theirs is old. Not logged.
 */
final class StreamsEndpoints {
  private static final Logger log = LoggerFactory.getLogger(StreamsEndpoints.class);

  private static final int MS_PER_S = 1_000;

  /** A {@link Server} with its endpoint and three empty sets. */
  private static final int SERVER_BYTES = 300;

  private static final int TASK_BYTES = 64;

  /** A topic of one endpoint in a response, without its name and its partitions. */
  private static final int TOPIC_BYTES = 64;

  private static final int PARTITION_BYTES = 24;

  private Assignment current = Assignment.NONE;
  private int epoch;

  /** Of the current subtopologies; see {@link #inputsOf}. */
  private Map<String, List<InputTopic>> inputs = Map.of();

  private long inputBytes;
  private long topicsVersion;

  /** Whether a response cannot hold the current partitions. */
  private boolean isTooLarge;

  private record InputTopic(String name, int partitions) {}

  private record Server(Endpoint endpoint, AssignedTasks tasks) {
    long heapBytes() {
      long count = (long) tasks.active().size() + tasks.standby().size() + tasks.warmup().size();
      return SERVER_BYTES + HeapSize.of(endpoint.host()) + count * TASK_BYTES;
    }

    SortedSet<TaskId> copies() {
      SortedSet<TaskId> copies = new TreeSet<>(tasks.standby());
      copies.addAll(tasks.warmup());
      return copies;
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

  /** What a result of {@link #update} keeps in the heap besides the group's state. */
  long inputBytes() {
    return isTooLarge ? 0 : inputBytes;
  }

  /**
   * Follows the members. Returns what lists the endpoints of this moment; until then it shares
   * everything with the group. The list is an immutable view, which computes each element when it
   * is read. It is empty while it would be too large, so that members do not keep outdated
   * endpoints.
   */
  Supplier<List<EndpointPartitions>> update(StreamsGroupCore core) {
    Assignment now = assignmentOf(core.state());
    boolean hasChanged = !now.equals(current);
    boolean hasOtherInputs =
        !now.subtopologies().equals(current.subtopologies())
            || topicsVersion != core.topicsVersion();
    epoch += hasChanged ? 1 : 0;
    if (hasOtherInputs) {
      topicsVersion = core.topicsVersion();
      Map<String, List<InputTopic>> found = inputsOf(now.subtopologies(), core);
      // Waiting responses keep their inputs, and most changes are of other topics.
      if (!found.equals(inputs)) {
        inputs = found;
        inputBytes = HeapSize.of(inputs);
      }
    }
    current = now;
    if (hasChanged || hasOtherInputs) {
      boolean wasTooLarge = isTooLarge;
      isTooLarge = !fitsInResponse();
      if (isTooLarge && !wasTooLarge) {
        log.warn("The endpoints of streams group {} are too large to be sent", core.groupId());
      }
    }
    return isTooLarge ? List::of : new Unlisted(core.state(), inputs, inputBytes);
  }

  private record Unlisted(
      StreamsGroupState state, Map<String, List<InputTopic>> inputs, long inputBytes)
      implements Supplier<List<EndpointPartitions>> {
    @Override
    public List<EndpointPartitions> get() {
      return new View(assignmentOf(state).servers(), inputs, inputBytes);
    }
  }

  /** Any number of members may have a copy of a task, and each lists all its topics. */
  private boolean fitsInResponse() {
    long left = OperationLimit.STREAMS_ENDPOINTS.bytes();
    for (Server server : current.servers()) {
      left -= responseBytes(server.tasks().active()) + responseBytes(server.copies());
      if (left < 0) {
        return false;
      }
    }
    return true;
  }

  private long responseBytes(SortedSet<TaskId> tasks) {
    long bytes = 0;
    String previous = null;
    for (TaskId task : tasks) {
      boolean isFirst = !task.subtopologyId().equals(previous);
      previous = task.subtopologyId();
      for (InputTopic topic : topicsOf(task, inputs)) {
        bytes += PARTITION_BYTES + (isFirst ? TOPIC_BYTES + topic.name().length() : 0);
      }
    }
    return bytes;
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
      return new EndpointPartitions(
          server.endpoint(),
          partitions(inputs, server.tasks().active()),
          partitions(inputs, server.copies()));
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
   * The input topics by subtopology, the largest first. Kafka Streams reads a topic in one
   * subtopology only. If several name it, it counts for the first, so that a partition is listed
   * once for each copy of one task.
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
              .sorted(Comparator.comparingInt(InputTopic::partitions).reversed())
              .toList());
    }
    return inputs;
  }

  /** The partitions of the input topics that belong to the tasks. */
  private static SortedMap<String, SortedSet<Integer>> partitions(
      Map<String, List<InputTopic>> inputs, SortedSet<TaskId> tasks) {
    SortedMap<String, SortedSet<Integer>> partitions = new TreeMap<>();
    for (TaskId task : tasks) {
      for (InputTopic topic : topicsOf(task, inputs)) {
        partitions.computeIfAbsent(topic.name(), first -> new TreeSet<>()).add(task.partition());
      }
    }
    return partitions;
  }

  /** The input topics that have the partition of a task. */
  private static List<InputTopic> topicsOf(TaskId task, Map<String, List<InputTopic>> inputs) {
    List<InputTopic> topics = inputs.getOrDefault(task.subtopologyId(), List.of());
    int count = 0;
    while (count < topics.size() && task.partition() < topics.get(count).partitions()) {
      count++;
    }
    return topics.subList(0, count);
  }
}
