package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroupSettings;
import dev.ritsem.broker.coordinator.group.classic.ClassicSide;
import dev.ritsem.broker.coordinator.group.classic.Heartbeat;
import dev.ritsem.broker.coordinator.group.classic.JoinGroup;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup;
import dev.ritsem.broker.coordinator.group.classic.ReleaseHeartbeat;
import dev.ritsem.broker.coordinator.group.classic.SyncGroup;
import dev.ritsem.broker.coordinator.group.modern.MemberTimers;
import dev.ritsem.broker.coordinator.group.modern.ModernGroup;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupDescription;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupRecords;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.coordinator.group.type.GroupType;
import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A group of the consumer protocol (KIP-848), like Kafka's ConsumerGroup. Each change of members,
 * subscriptions or subscribed topics raises the group epoch. For each epoch a server-side assignor
 * computes target assignments, and each member reconciles to its target through its heartbeats,
 * without waiting for all others. The member epoch fences requests and commits.
 *
 * <p>This class handles the requests of other parts. {@link GroupCore} has the common operations,
 * {@link Reconciliation} the steps of a member, {@link MemberHeartbeats} the heartbeats, {@link
 * ClassicMembers} members of the classic protocol, {@link ProtocolChange} the change between the
 * protocols.
 */
public final class ConsumerGroup extends ModernGroup<Member, ConsumerGroupState> {
  /** Groups of the consumer protocol (KIP-848). */
  public static final GroupType TYPE =
      new GroupType(
          "consumer",
          ConsumerGroupSettings.ALL,
          ConsumerGroupSettings.CONFIGS,
          ConsumerGroupSettings.INTERVALS,
          List.of("Empty", "Assigning", "Reconciling", "Stable", "Dead"),
          ConsumerGroupRecords.SCHEMAS,
          event -> event instanceof ConsumerGroupMetadata,
          null);

  /** Minimum interval at which patterns are matched again when topics change, in ms. */
  static final long PATTERNS_EVERY_MS = 1_000;

  /** The prefix of all timer names. */
  static final String TIMERS = MemberTimers.prefix(TYPE);

  private static final String TOPICS_TIMER = TIMERS + "topics";

  private final TopicMatcher matcher;
  private final int regexRefreshIntervalMs;
  private final GroupCore core;
  private final ProtocolChange change;
  private final MemberHeartbeats heartbeats;
  private final ClassicMembers classicMembers;
  private long patternsMatchedMs = Long.MIN_VALUE / 2;

  /**
   * @param classicSettings for members that join with the classic protocol
   * @param classic the classic half of this group
   * @param matcher of the members' patterns
   * @param ids source of ids for members without one
   */
  public ConsumerGroup(
      String groupId,
      ConsumerGroupSettings settings,
      ClassicGroupSettings classicSettings,
      MemberTimers timers,
      IntSupplier assignmentIntervalMs,
      IdSource ids,
      ClassicSide classic,
      TopicMatcher matcher) {
    this.matcher = matcher;
    this.regexRefreshIntervalMs = settings.regexRefreshIntervalMs();
    this.core = new GroupCore(groupId, settings, timers, assignmentIntervalMs);
    this.change = new ProtocolChange(core, settings, classicSettings.sizeMax(), classic);
    this.heartbeats = new MemberHeartbeats(core, change, settings, ids);
    this.classicMembers =
        new ClassicMembers(core, change, classicSettings, settings.maxSize(), ids);
  }

  @Override
  protected String protocolName() {
    return "modern";
  }

  @Override
  protected GroupCore core() {
    return core;
  }

  @Override
  public void validate(GroupRequest request) {
    if (request instanceof ConsumerHeartbeat heartbeat) {
      heartbeats.validate(heartbeat);
    }
  }

  @Override
  public void handle(GroupRequest request, long nowMs, StateMachineOutput<GroupEvent> output) {
    decide(request, nowMs, output);
    heartbeats.processChanges(nowMs, output);
  }

  private void decide(GroupRequest request, long nowMs, StateMachineOutput<GroupEvent> output) {
    switch (request) {
      case ConsumerHeartbeat heartbeat -> {
        notePermissions(heartbeat, nowMs, output);
        heartbeats.handle(heartbeat, nowMs, output);
        PatternMatch match = heartbeat.match();
        if (match != null && match.imageVersion() < core.image().version()) {
          // Topics were created while the pattern was matched.
          output.schedule(TOPICS_TIMER, PATTERNS_EVERY_MS);
        }
      }
      case PatternsMatched matched -> {
        if (matched.matches().isEmpty()) {
          output.schedule(TOPICS_TIMER, PATTERNS_EVERY_MS);
        }
        // Without memory the patterns keep their topics until they are matched again.
        if (output.hasMemory(matched.matches().stream().mapToLong(core::growthBy).sum())) {
          matched.matches().forEach(match -> core.matched(match, nowMs, output));
        }
        if (core.topicsDiffer()) {
          core.raiseEpoch(nowMs, output);
        }
      }
      case DescribeConsumerGroup describe -> output.answer(describe.reply(), describe());
      case MemberDisconnected disconnected -> {
        heartbeats.answerWaiting(disconnected.memberId(), nowMs, output);
        disconnected(disconnected, output);
      }
      case ReleaseHeartbeat release -> heartbeats.answerWaiting(release.memberId(), nowMs, output);
      case JoinGroup join -> classicMembers.join(join, nowMs, output);
      case SyncGroup sync -> classicMembers.sync(sync, output);
      case Heartbeat heartbeat -> classicMembers.heartbeat(heartbeat, output);
      case LeaveGroup leave -> classicMembers.leave(leave, nowMs, output);
      default -> throw new IllegalArgumentException("not a consumer protocol request: " + request);
    }
  }

  /** Patterns match what the client of the last heartbeat may describe. */
  private void notePermissions(
      ConsumerHeartbeat heartbeat, long nowMs, StateMachineOutput<GroupEvent> output) {
    String pattern = heartbeat.subscribedTopicRegex();
    if (pattern == null) {
      Member member = core.state().find(heartbeat.memberId());
      pattern = member == null ? "" : member.pattern();
    }
    if (!pattern.isEmpty()) {
      core.matchable(
          new TopicMatcher.Subscriber(heartbeat.reply().account(), heartbeat.mayDescribe()));
      if (nowMs - patternsMatchedMs >= regexRefreshIntervalMs) {
        onTopics(nowMs, output);
      }
    }
  }

  @Override
  public void timer(String name, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (name.equals(TOPICS_TIMER)) {
      onTopics(nowMs, output);
    } else if (name.startsWith(WaitingHeartbeats.TIMER)) {
      heartbeats.waited(name.substring(WaitingHeartbeats.TIMER.length()), nowMs, output);
    } else {
      super.timer(name, nowMs, output);
    }
    heartbeats.processChanges(nowMs, output);
  }

  @Override
  protected void remove(Member member, long nowMs, StateMachineOutput<GroupEvent> output) {
    change.removeMembers(List.of(member), nowMs, output);
  }

  @Override
  public Class<? extends GroupEvent> events() {
    return ConsumerGroupEvent.class;
  }

  @Override
  protected void startTimers(StateMachineOutput<GroupEvent> output) {
    super.startTimers(output);
    core.classicTimers().reset();
  }

  @Override
  public void topicsChanged(ClusterImage image, long nowMs, StateMachineOutput<GroupEvent> output) {
    core.imageIs(image);
    if (hasMembers()) {
      onTopics(nowMs, output);
      heartbeats.processChanges(nowMs, output);
    }
  }

  /** Topics changed: matches the patterns again and compares the subscribed topics. */
  private void onTopics(long nowMs, StateMachineOutput<GroupEvent> output) {
    if (!core.subscriptions().patterns().isEmpty()) {
      long early = patternsMatchedMs + PATTERNS_EVERY_MS - nowMs;
      if (early > 0) {
        output.schedule(TOPICS_TIMER, early);
      } else if (core.knowsMatchable()) {
        patternsMatchedMs = nowMs;
        core.matchPatterns(matcher, output);
      }
    }
    if (core.topicsDiffer()) {
      core.raiseEpoch(nowMs, output);
    }
  }

  @Override
  public void remove(StateMachineOutput<GroupEvent> output) {
    change.remove(output);
  }

  @Override
  public void rollBack(
      @Nullable Object savepoint,
      ErrorCode error,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    super.rollBack(savepoint, error, nowMs, output);
    if (hasMembers()) {
      // A dropped event may have followed from a change of topics, which is not reported again.
      output.schedule(TOPICS_TIMER, PATTERNS_EVERY_MS);
    }
  }

  @Override
  public void unloaded() {
    heartbeats.refuseWaiting(ErrorCode.NOT_COORDINATOR);
  }

  @Override
  protected Function<TopicPartition, @Nullable Integer> assignedSince(Member member) {
    return named -> assignedSince(member, named.topic(), named.partition());
  }

  private @Nullable Integer assignedSince(Member member, String topic, int partition) {
    TopicImage known = TopicsImage.of(core.image()).find(topic);
    if (known == null) {
      return null;
    }
    Integer revoking = member.current().pendingRevocation().epochOf(known.id(), partition);
    return revoking != null ? revoking : member.current().assigned().epochOf(known.id(), partition);
  }

  @Override
  public Predicate<String> subscribedTopics() {
    return core.subscriptions().names()::contains;
  }

  private ModernGroupDescription<ConsumerGroupState> describe() {
    if (change.isClassic()) {
      throw new WireException(
          ErrorCode.GROUP_ID_NOT_FOUND,
          "Group %s is not a consumer group.".formatted(core.groupId()));
    }
    return describe(core.assignorName());
  }
}
