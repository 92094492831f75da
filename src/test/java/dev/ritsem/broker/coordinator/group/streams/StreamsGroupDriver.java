package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineDriver;
import dev.ritsem.broker.coordinator.group.GroupMeters;
import dev.ritsem.broker.coordinator.group.GroupSettings;
import dev.ritsem.broker.coordinator.group.GroupStateMachine;
import dev.ritsem.broker.coordinator.group.GroupStateMachineFactory;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupDescription;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.Endpoint;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.InternalTopic;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.Subtopology;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.metadata.config.GroupConfigsImage;
import dev.ritsem.broker.metadata.config.GroupConfigsImage.ConfigsOfGroup;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.testing.Seeds;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A streams group as a broker runs it, on a log in memory. The topology reads the topic "in", has a
 * state store, and writes a repartition topic that a second subtopology reads.
 */
final class StreamsGroupDriver {
  static final String GROUP = "app";
  static final int SESSION_MS = 45_000;

  /** How long a new group waits for more members when none comes. */
  static final int QUIET_MS = 1_000;

  final StateMachineDriver<GroupEvent, GroupRequest, GroupStateMachine> log;
  ClusterImage image = ClusterImage.EMPTY;

  StreamsGroupDriver() {
    this(Map.of());
  }

  /**
   * @param configs of the group
   */
  StreamsGroupDriver(Map<String, String> configs) {
    image =
        image.with(
            GroupConfigsImage.PART,
            GroupConfigsImage.of(List.of(new ConfigsOfGroup(GROUP, configs))));
    log =
        new StateMachineDriver<>(
            GROUP,
            new GroupStateMachineFactory(
                GroupSettings.of(Settings.defaults()),
                () -> image,
                IdSource.from(Seeds.random(3)),
                new GroupMeters(new Metrics()),
                (group, patterns, permissions) -> {}),
            GroupTypes.RECORDS);
    log.topics(image);
  }

  static StreamsTopology topology() {
    InternalTopic repartition =
        new InternalTopic(GROUP + "-repartition", 0, (short) 0, new TreeMap<>());
    InternalTopic changelog =
        new InternalTopic(
            GROUP + "-changelog", 0, (short) 0, new TreeMap<>(Map.of("cleanup.policy", "compact")));
    return new StreamsTopology(
        0,
        List.of(
            new Subtopology(
                "0",
                List.of("in"),
                List.of(),
                List.of(),
                List.of(repartition.name()),
                List.of(),
                List.of()),
            new Subtopology(
                "1",
                List.of(),
                List.of(),
                List.of(changelog),
                List.of(),
                List.of(repartition),
                List.of())));
  }

  void topic(String name, int partitions) {
    BrokerId broker = new BrokerId(1);
    List<PartitionRegistration> registrations =
        Collections.nCopies(
            partitions, PartitionRegistration.initial(List.of(broker), List.of(broker)));
    image =
        image.apply(
            new TopicCreated(
                new TopicImage(name, new TopicId(1, name.hashCode()), registrations, Map.of())));
    log.topics(image);
  }

  void delete(String name) {
    image =
        image.apply(
            new TopicDeleted(Objects.requireNonNull(TopicsImage.of(image).find(name)).id()));
    log.topics(image);
  }

  /** Creates all topics of the topology. */
  void topics(int partitions) {
    topic("in", partitions);
    topic(GROUP + "-repartition", partitions);
    topic(GROUP + "-changelog", partitions);
  }

  Answer<StreamsHeartbeatResult> tell(Beat beat) {
    Answer<StreamsHeartbeatResult> answer = new Answer<>();
    log.tell(beat.request(answer));
    return answer;
  }

  /** A member joins as the only one of its process. */
  StreamsHeartbeatResult join(String memberId) {
    return tell(Beat.join(memberId, memberId)).response();
  }

  StreamsHeartbeatResult beat(String memberId, int epoch, @Nullable AssignedTasks owned) {
    return tell(Beat.of(memberId, epoch).owning(owned)).response();
  }

  ErrorCode refusal(Beat beat) {
    return Objects.requireNonNull(tell(beat).refusal());
  }

  ModernGroupDescription<StreamsGroupState> describe() {
    Answer<StreamsGroupDescription> answer = new Answer<>();
    log.tell(new DescribeStreamsGroup(GROUP, answer));
    return answer.response().description();
  }

  StreamsMember described(String memberId) {
    return describe().group().members().stream()
        .filter(member -> member.id().equals(memberId))
        .findFirst()
        .orElseThrow();
  }

  /** Active tasks in the form "0_1". */
  static AssignedTasks active(String... tasks) {
    return AssignedTasks.of(
        Stream.of(tasks)
            .map(task -> task.split("_", -1))
            .map(parts -> new TaskId(parts[0], Integer.parseInt(parts[1])))
            .toList(),
        List.of(),
        List.of());
  }

  /** A heartbeat that a test puts together. */
  static final class Beat {
    private final String memberId;
    private final int epoch;
    private @Nullable String processId;
    private @Nullable String instanceId;
    private int rebalanceTimeoutMs = -1;
    private @Nullable StreamsTopology topology;
    private @Nullable AssignedTasks owned;
    private @Nullable Endpoint endpoint;
    private int endpointEpoch;
    private @Nullable Map<TaskId, Long> offsets;
    private @Nullable Map<TaskId, Long> endOffsets;
    private boolean endsAll;
    private Map<String, String> tags = Map.of();

    private Beat(String memberId, int epoch) {
      this.memberId = memberId;
      this.epoch = epoch;
    }

    static Beat of(String memberId, int epoch) {
      return new Beat(memberId, epoch);
    }

    static Beat join(String memberId, String processId) {
      Beat beat = of(memberId, 0).within(60_000).owning(AssignedTasks.NONE);
      beat.processId = processId;
      return beat.running(StreamsGroupDriver.topology());
    }

    Beat as(@Nullable String instance) {
      instanceId = instance;
      return this;
    }

    Beat owning(@Nullable AssignedTasks tasks) {
      owned = tasks;
      return this;
    }

    Beat within(int timeoutMs) {
      rebalanceTimeoutMs = timeoutMs;
      return this;
    }

    Beat running(@Nullable StreamsTopology other) {
      topology = other;
      return this;
    }

    /** With an endpoint for interactive queries, and the epoch of the known ones. */
    Beat querying(@Nullable Endpoint own, int knownEpoch) {
      endpoint = own;
      endpointEpoch = knownEpoch;
      return this;
    }

    /** With the positions of the member's changelogs, and their ends. */
    Beat restored(Map<TaskId, Long> positions, Map<TaskId, Long> ends) {
      offsets = positions;
      endOffsets = ends;
      return this;
    }

    Beat tagged(String name, String value) {
      tags = Map.of(name, value);
      return this;
    }

    Beat endingAll() {
      endsAll = true;
      return this;
    }

    StreamsHeartbeat request(ResponseCallback<StreamsHeartbeatResult> answer) {
      return new StreamsHeartbeat(
          GROUP,
          memberId,
          epoch,
          instanceId,
          null,
          rebalanceTimeoutMs,
          topology,
          processId,
          endpoint,
          epoch == 0 ? new TreeMap<>(tags) : null,
          owned,
          offsets,
          endOffsets,
          endpointEpoch,
          endsAll,
          "client",
          "/127.0.0.1",
          answer);
    }
  }
}
