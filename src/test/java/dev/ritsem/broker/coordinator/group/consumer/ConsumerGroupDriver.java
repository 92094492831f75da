package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.limit.PatternThread;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineDriver;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroupSettings;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupSettings.MigrationPolicy;
import dev.ritsem.broker.coordinator.group.modern.MemberTimers;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupDescription;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.testing.Seeds;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One group on a log in memory, with short words for what members and operators do. */
final class ConsumerGroupDriver {
  static final String GROUP = "group";
  static final int SESSION_MS = 45_000;
  static final int HEARTBEAT_MS = 5_000;
  static final int MAX_SIZE = 40;
  static final int REGEX_REFRESH_MS = 120_000;

  final OneGroup.FakeClassicSide classic = new OneGroup.FakeClassicSide();
  final StateMachineDriver<GroupEvent, GroupRequest, OneGroup> log;
  ClusterImage image = ClusterImage.EMPTY;
  private final TopicPatterns patterns =
      new TopicPatterns(new PatternThread(Runnable::run, () -> 0), () -> image, this::pass);

  int assignmentIntervalMs;

  /** How often the group has considered an assignment: it reads the interval each time. */
  int assignmentAttempts;

  ConsumerGroupDriver() {
    this(MigrationPolicy.BIDIRECTIONAL);
  }

  ConsumerGroupDriver(MigrationPolicy policy) {
    ConsumerGroupSettings settings =
        new ConsumerGroupSettings(MAX_SIZE, List.of("uniform", "range"), policy, REGEX_REFRESH_MS);
    IdSource ids = IdSource.from(Seeds.random(7));
    log =
        new StateMachineDriver<>(
            GROUP,
            group ->
                new OneGroup(
                    new ConsumerGroup(
                        group,
                        settings,
                        new ClassicGroupSettings(0, 6_000, 1_800_000, MAX_SIZE),
                        new MemberTimers(ConsumerGroup.TYPE, () -> SESSION_MS, () -> HEARTBEAT_MS),
                        () -> {
                          assignmentAttempts++;
                          return assignmentIntervalMs;
                        },
                        ids,
                        classic,
                        patterns)),
            GroupTypes.RECORDS);
  }

  ConsumerGroup group() {
    return log.machine().group();
  }

  TopicId topic(String name, int partitions) {
    TopicId id = new TopicId(1, name.hashCode());
    image =
        image.apply(
            new TopicCreated(new TopicImage(name, id, registrations(partitions), Map.of())));
    log.topics(image);
    return id;
  }

  void grow(String name, int more) {
    TopicImage topic = Objects.requireNonNull(TopicsImage.of(image).find(name));
    image =
        image.apply(
            new PartitionsCreated(topic.id(), topic.partitions().size(), registrations(more)));
    log.topics(image);
  }

  void delete(String name) {
    image =
        image.apply(
            new TopicDeleted(Objects.requireNonNull(TopicsImage.of(image).find(name)).id()));
    log.topics(image);
  }

  ModernGroupDescription<ConsumerGroupState> describe() {
    Answer<ModernGroupDescription<ConsumerGroupState>> answer = new Answer<>();
    log.tell(new DescribeConsumerGroup(GROUP, answer));
    return answer.response();
  }

  String state() {
    return describe().state();
  }

  int epoch() {
    return describe().group().epoch();
  }

  Member described(String memberId) {
    return describe().group().members().stream()
        .filter(member -> member.id().equals(memberId))
        .findFirst()
        .orElseThrow();
  }

  Answer<ConsumerHeartbeatResult> tell(Heartbeat heartbeat) {
    return tell(heartbeat, topic -> true);
  }

  /** A heartbeat of a client that may describe these topics only. */
  Answer<ConsumerHeartbeatResult> tell(Heartbeat heartbeat, Predicate<String> mayDescribe) {
    Answer<ConsumerHeartbeatResult> answer = new Answer<>();
    patterns.tell(heartbeat.request(mayDescribe, answer));
    return answer;
  }

  private void pass(GroupRequest request) {
    log.tell(request);
  }

  /** A member joins with topic names, and must be accepted. */
  ConsumerHeartbeatResult join(String memberId, String... topics) {
    return tell(Heartbeat.join(memberId, topics)).response();
  }

  /** A heartbeat with nothing but the owned partitions. */
  ConsumerHeartbeatResult beat(
      String memberId, int epoch, @Nullable Map<TopicId, List<Integer>> owned) {
    return tell(Heartbeat.of(memberId, epoch).owning(owned)).response();
  }

  static Map<TopicId, List<Integer>> owned(Map<TopicId, SortedSet<Integer>> partitions) {
    Map<TopicId, List<Integer>> owned = new TreeMap<>();
    partitions.forEach((topic, numbers) -> owned.put(topic, List.copyOf(numbers)));
    return owned;
  }

  static Map<TopicId, SortedSet<Integer>> partitions(TopicId topic, int... numbers) {
    return Map.of(topic, numbers(numbers));
  }

  static SortedSet<Integer> numbers(int... numbers) {
    SortedSet<Integer> sorted = new TreeSet<>();
    for (int number : numbers) {
      sorted.add(number);
    }
    return sorted;
  }

  private static List<PartitionRegistration> registrations(int count) {
    BrokerId broker = new BrokerId(1);
    return Collections.nCopies(
        count, PartitionRegistration.initial(List.of(broker), List.of(broker)));
  }

  /** A heartbeat that a test puts together. */
  record Heartbeat(
      String memberId,
      int epoch,
      @Nullable String instanceId,
      int rebalanceTimeoutMs,
      @Nullable List<String> names,
      @Nullable String regex,
      @Nullable String assignor,
      @Nullable Map<TopicId, List<Integer>> owned,
      boolean mayWait) {
    static Heartbeat of(String memberId, int epoch) {
      return new Heartbeat(memberId, epoch, null, -1, null, null, null, null, false);
    }

    /** The same one, whose answer may be kept back. */
    Heartbeat waiting() {
      return new Heartbeat(
          memberId, epoch, instanceId, rebalanceTimeoutMs, names, regex, assignor, owned, true);
    }

    static Heartbeat join(String memberId, String... topics) {
      return new Heartbeat(memberId, 0, null, 30_000, List.of(topics), null, null, Map.of(), false);
    }

    Heartbeat as(@Nullable String instance) {
      return new Heartbeat(
          memberId, epoch, instance, rebalanceTimeoutMs, names, regex, assignor, owned, mayWait);
    }

    Heartbeat subscribing(@Nullable List<String> topics, @Nullable String pattern) {
      return new Heartbeat(
          memberId,
          epoch,
          instanceId,
          rebalanceTimeoutMs,
          topics,
          pattern,
          assignor,
          owned,
          mayWait);
    }

    Heartbeat within(int timeoutMs) {
      return new Heartbeat(
          memberId, epoch, instanceId, timeoutMs, names, regex, assignor, owned, mayWait);
    }

    Heartbeat preferring(String name) {
      return new Heartbeat(
          memberId, epoch, instanceId, rebalanceTimeoutMs, names, regex, name, owned, mayWait);
    }

    Heartbeat owning(@Nullable Map<TopicId, List<Integer>> partitions) {
      return new Heartbeat(
          memberId,
          epoch,
          instanceId,
          rebalanceTimeoutMs,
          names,
          regex,
          assignor,
          partitions,
          mayWait);
    }

    ConsumerHeartbeat request(
        Predicate<String> mayDescribe, ResponseCallback<ConsumerHeartbeatResult> answer) {
      return new ConsumerHeartbeat(
          1,
          GROUP,
          memberId,
          epoch,
          instanceId,
          null,
          rebalanceTimeoutMs,
          names,
          regex,
          assignor,
          owned,
          "client",
          "/127.0.0.1",
          mayDescribe,
          null,
          mayWait,
          answer);
    }
  }
}
