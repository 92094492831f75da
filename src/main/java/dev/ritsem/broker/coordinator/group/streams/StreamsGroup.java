package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroup;
import dev.ritsem.broker.coordinator.group.classic.JoinGroup;
import dev.ritsem.broker.coordinator.group.classic.ReleaseHeartbeat;
import dev.ritsem.broker.coordinator.group.modern.MemberTimers;
import dev.ritsem.broker.coordinator.group.modern.ModernGroup;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.RecordType;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupRecords;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.Subtopology;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.type.AdditionalProtocol;
import dev.ritsem.broker.coordinator.group.type.GroupContext;
import dev.ritsem.broker.coordinator.group.type.GroupProtocol;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.coordinator.group.type.GroupType;
import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A streams group (KIP-1071), like Kafka's StreamsGroup: the members are the threads of a Kafka
 * Streams application, and the coordinator assigns the tasks of its topology.
 *
 * <p>The first member brings the topology. {@link ResolvedTopology} has its tasks and the internal
 * topics that the broker creates. For each group epoch {@link StickyTaskAssignor} computes target
 * assignments, and each member reaches its own through its heartbeats ({@link TaskReconciliation}).
 *
 * <p>This class handles the requests of other parts, {@link StreamsHeartbeats} the heartbeats.
 * {@link StreamsGroupCore} has the common operations.
 */
public final class StreamsGroup extends ModernGroup<StreamsMember, StreamsGroupState>
    implements AdditionalProtocol {
  /** The shortest wait before a refused assignment is repeated. A group's interval may be 0. */
  private static final int RETRY_MS_MIN = 1_000;

  /** Streams groups. */
  public static final GroupType TYPE =
      new GroupType(
          "streams",
          StreamsGroupSettings.ALL,
          StreamsGroupSettings.CONFIGS,
          StreamsGroupSettings.INTERVALS,
          List.of("Empty", "NotReady", "Assigning", "Reconciling", "Stable", "Dead"),
          StreamsGroupRecords.SCHEMAS,
          event -> event instanceof StreamsGroupMetadata,
          StreamsGroup::new);

  /** The prefix of all timer names. */
  static final String TIMERS = MemberTimers.prefix(TYPE);

  private final StreamsGroupCore core;
  private final StreamsHeartbeats heartbeats;
  private boolean hasSeenTopics;

  private StreamsGroup(GroupContext group) {
    this.core =
        new StreamsGroupCore(
            group.groupId(),
            () -> StreamsGroupSettings.options(group),
            MemberTimers.of(TYPE, group));
    this.heartbeats = new StreamsHeartbeats(core, group.value(StreamsGroupSettings.MAX_SIZE));
  }

  @Override
  protected StreamsGroupCore core() {
    return core;
  }

  @Override
  public boolean handles(GroupRequest request) {
    return request instanceof StreamsHeartbeat || request instanceof DescribeStreamsGroup;
  }

  @Override
  public Class<? extends GroupEvent> events() {
    return StreamsGroupEvent.class;
  }

  /** An empty classic group becomes a streams group when a member joins; its offsets stay. */
  @Override
  public void replace(
      GroupRequest request, GroupProtocol other, StateMachineOutput<GroupEvent> output) {
    if (!(request instanceof StreamsHeartbeat heartbeat)) {
      throw notAStreamsGroup();
    }
    // A request can no longer be rejected once the other group's removal is appended.
    StreamsHeartbeatChecks.check(heartbeat);
    if (!heartbeat.joins()
        || other.hasMembers()
        || !other.listing().type().equals(ClassicGroup.TYPE)) {
      throw notAStreamsGroup();
    }
    if (other.isPresent()) {
      other.remove(output);
    }
  }

  /** An empty streams group becomes a classic group when a member joins; its offsets stay. */
  @Override
  public void giveWay(GroupRequest request, StateMachineOutput<GroupEvent> output) {
    if (!(request instanceof JoinGroup)) {
      throw new WireException(
          ErrorCode.GROUP_ID_NOT_FOUND,
          "Group %s is not a consumer group.".formatted(core.groupId()));
    }
    if (hasMembers()) {
      throw new WireException(
          ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
          "Group %s has members that use the streams protocol.".formatted(core.groupId()));
    }
    remove(output);
  }

  @Override
  public void handle(GroupRequest request, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (request instanceof StreamsHeartbeat heartbeat) {
      heartbeats.handle(heartbeat, nowMs, output);
    } else if (request instanceof DescribeStreamsGroup describe) {
      output.answer(
          describe.reply(),
          new StreamsGroupDescription(
              describe(StickyTaskAssignor.NAME), core.resolved(), core.positions().all()));
    } else if (request instanceof MemberDisconnected disconnected) {
      disconnected(disconnected, output);
    } else if (!(request instanceof ReleaseHeartbeat)) { // no heartbeat is held
      throw new IllegalArgumentException("not a streams protocol request: " + request);
    }
  }

  @Override
  public void timer(String name, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (name.equals(StreamsGroupCore.ASSIGNMENT_TIMER)) {
      core.assign(nowMs, output);
    } else {
      super.timer(name, nowMs, output);
    }
  }

  @Override
  protected void remove(StreamsMember member, long nowMs, StateMachineOutput<GroupEvent> output) {
    heartbeats.remove(member, nowMs, output);
  }

  @Override
  public void loaded(long nowMs, StateMachineOutput<GroupEvent> output) {
    super.loaded(nowMs, output);
    heartbeats.loaded(nowMs);
  }

  @Override
  public void topicsChanged(ClusterImage image, long nowMs, StateMachineOutput<GroupEvent> output) {
    core.topicsAre(TopicsImage.of(image));
    if (hasMembers() && hasSeenTopics) {
      core.update(/* membersChanged= */ false, nowMs, output);
    } else if (hasMembers()) {
      // The partition serves no request until all its groups are through this call.
      core.updateEpoch(/* membersChanged= */ false, nowMs, output);
      core.assignSoon(output);
    }
    hasSeenTopics = true;
  }

  @Override
  public void remove(StateMachineOutput<GroupEvent> output) {
    core.removeRecords(
        null,
        output,
        RecordType.STREAMS_GROUP_TARGET_ASSIGNMENT_METADATA,
        RecordType.STREAMS_GROUP_METADATA,
        RecordType.STREAMS_GROUP_TOPOLOGY);
  }

  @Override
  public void rollBack(
      @Nullable Object savepoint,
      ErrorCode error,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    super.rollBack(savepoint, error, nowMs, output);
    heartbeats.rolledBack();
    if (hasMembers()) {
      // A dropped event may have followed from a change of topics, which is not reported again.
      output.schedule(
          StreamsGroupCore.ASSIGNMENT_TIMER,
          Math.max(RETRY_MS_MIN, core.options().assignmentIntervalMs()));
    }
  }

  @Override
  protected Function<TopicPartition, @Nullable Integer> assignedSince(StreamsMember member) {
    Map<String, Set<String>> readers = new HashMap<>();
    StreamsTopology topology = core.state().topology();
    if (topology != null) {
      for (Subtopology subtopology : topology.subtopologies()) {
        for (String topic : subtopology.inputs()) {
          readers.computeIfAbsent(topic, first -> new TreeSet<>()).add(subtopology.id());
        }
      }
    }
    return named ->
        readers.getOrDefault(named.topic(), Set.of()).stream()
            .map(id -> member.current().activeSince().get(new TaskId(id, named.partition())))
            .filter(Objects::nonNull)
            .min(Comparator.naturalOrder())
            .orElse(null);
  }

  @Override
  public Predicate<String> subscribedTopics() {
    return hasMembers() ? core.topicNames()::contains : topic -> false;
  }

  private WireException notAStreamsGroup() {
    return new WireException(
        ErrorCode.GROUP_ID_NOT_FOUND, "Group %s is not a streams group.".formatted(core.groupId()));
  }

  @Override
  protected String stateName() {
    return hasMembers() && !core.isReady() ? "NotReady" : super.stateName();
  }
}
