package dev.ritsem.client.internal.browse;

import akka.stream.Attributes;
import akka.stream.Materializer;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.EqualHashes;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.CoreStage;
import dev.ritsem.client.internal.cluster.GroupMemberIdentity;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.consumer.Position;
import dev.ritsem.client.internal.group.AssignedPartition;
import dev.ritsem.client.internal.group.GroupConsumerCore;
import dev.ritsem.client.internal.group.GroupSubscriptionMode;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.client.internal.source.SourceCores;
import dev.ritsem.client.internal.transport.MetadataSize;
import dev.ritsem.client.internal.transport.NodeConnector;
import dev.ritsem.wire.transport.BrokerAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.StaleMemberEpochException;
import org.jspecify.annotations.Nullable;

/**
 * A consumer whose caller fetches the records itself, on demand. The client's {@link
 * GroupConsumerCore} keeps the membership and finds the start offsets, but prefetches nothing, so
 * an unused consumer holds no records. Thread-safe; does not block.
 */
public final class PolledGroupMember extends CoreStage<GroupConsumerCore> {
  /** How long a call waits for the group, or for start offsets. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(5);

  /** A read is repeated, so it waits less. */
  private static final Duration READ_WAIT_MAX = Duration.ofSeconds(1);

  private static final int NO_EPOCH = -1;

  /** The heap for an assigned partition: its reader, its commit window and its positions. */
  private static final long PARTITION_BYTES = 2_000;

  /**
   * The settings of a consumer.
   *
   * @param connector sends all requests, and so decides whose permissions apply
   * @param fromStart whether partitions without a committed offset are read from their start
   * @param autoCommit whether delivered records are committed before a partition is given up
   * @param topicIds gives the current ID of the topic that the caller reads by this name, or null
   * @param onHeapBytes is told, often, how much heap the topics and partitions take; must not block
   */
  public record Options(
      NodeConnector connector,
      String group,
      boolean fromStart,
      boolean autoCommit,
      Function<String, @Nullable Uuid> topicIds,
      LongConsumer onHeapBytes) {
    private ClientConfig config() {
      return ClientConfig.of(ConsumerKeys.ALL, Map.of())
          .with(ConsumerKeys.GROUP_ID, group)
          .with(ConsumerKeys.AUTO_OFFSET_RESET, fromStart ? "earliest" : "latest")
          .with(ConsumerKeys.ISOLATION_LEVEL, "read_committed")
          .withConnector(connector);
    }

    public GroupRequests requests() {
      return new GroupRequests(connector.brokers(), connector.self());
    }
  }

  private record Commit(GroupMemberIdentity member, Map<TopicPartition, Long> offsets) {}

  private record Waiter(Predicate<GroupConsumerCore> condition, CompletableFuture<Void> met) {}

  private final Options options;
  private final Materializer materializer;
  private volatile GroupSubscriptionMode mode;

  /** The names of its topics, which it keeps also if the group refuses them. */
  private volatile long subscriptionBytes;

  /** Once this is set, the state of the stage does not change any more. */
  private volatile boolean hasStopped;

  // The state of the stage.

  /** The next offset to read in each partition. The partition that was read last comes last. */
  private final Map<TopicPartition, Long> positions = new LinkedHashMap<>();

  /** The offsets after the delivered records, unless they are committed. */
  private final Map<TopicPartition, Long> delivered = new HashMap<>();

  /** The offsets after the records of the last response, until that is known to be delivered. */
  private final Map<TopicPartition, Long> offered = new LinkedHashMap<>();

  /** The starts of partitions without a committed offset, until the first read. */
  private final Map<TopicPartition, Long> resetTo = new HashMap<>();

  /** The positions of a failed predecessor, at which the partitions start. */
  private final Map<TopicPartition, Long> inherited = new HashMap<>();

  /** The ID of the topic to which all these offsets of a partition belong. */
  private final Map<TopicPartition, Uuid> topicIds = new HashMap<>();

  /** The partitions of the current read, unless they were given up since it began. */
  private final Set<TopicPartition> reading = new HashSet<>();

  private final List<Waiter> waiters = new ArrayList<>();

  private PolledGroupMember(
      Options options, GroupSubscriptionMode mode, Materializer materializer) {
    super(options.config());
    this.options = options;
    this.materializer = materializer;
    subscribeTo(mode);
  }

  private void subscribeTo(GroupSubscriptionMode next) {
    mode = next;
    subscriptionBytes =
        next instanceof GroupSubscriptionMode.Topics topics ? HeapSize.of(topics.names()) : 0;
  }

  /** Joins the group. */
  public static PolledGroupMember subscribe(
      Options options, Set<String> topics, Materializer materializer) {
    return new PolledGroupMember(options, new GroupSubscriptionMode.Topics(topics), materializer)
        .run();
  }

  /** Reads these partitions without joining the group, which only stores the offsets. */
  public static PolledGroupMember assign(
      Options options, Set<TopicPartition> partitions, Materializer materializer) {
    Map<TopicPartition, Optional<Position>> starts = new HashMap<>();
    partitions.forEach(partition -> starts.put(partition, Optional.empty()));
    return new PolledGroupMember(
            options, new GroupSubscriptionMode.Partitions(starts), materializer)
        .run();
  }

  private PolledGroupMember run() {
    start(materializer, Attributes.name("http-consumer"));
    Callbacks.onComplete(ended(), (done, failure) -> calls().end(reasonOf(failure)));
    return this;
  }

  private static RuntimeException reasonOf(@Nullable Throwable failure) {
    return failure != null && CompletionCause.of(failure) instanceof RuntimeException cause
        ? cause
        : new DisconnectException("the consumer was closed");
  }

  /**
   * This consumer, or a successor if it has failed, for example because a permission was missing. A
   * member of a group joins again; a consumer with its own partitions keeps its positions.
   */
  public PolledGroupMember orSuccessor() {
    if (!hasStopped) {
      return this;
    }
    PolledGroupMember successor = new PolledGroupMember(options, mode, materializer);
    if (mode instanceof GroupSubscriptionMode.Partitions) {
      successor.inherited.putAll(inherited);
      successor.inherited.putAll(positions);
      successor.delivered.putAll(delivered);
      successor.topicIds.putAll(topicIds);
    }
    return successor.run();
  }

  /**
   * Sets the subscription of a member, and asks the group for its assignment at once.
   *
   * @return completes when the group knows the subscription, or after a few seconds. Never fails: a
   *     refusal is repeated for the next call
   */
  public CompletionStage<Void> resubscribe(Set<String> topics) {
    GroupSubscriptionMode.Topics next = new GroupSubscriptionMode.Topics(topics);
    subscribeTo(next);
    calls().tell(core -> core.resubscribe(next, nowMs()));
    return when(GroupConsumerCore::isSubscribed, WAIT_MAX, core -> true)
        .handle((known, failure) -> null);
  }

  /** The positions in all assigned partitions. If some cannot be found soon, they are missing. */
  public CompletionStage<Map<TopicPartition, Long>> positions() {
    return when(this::isResolved, WAIT_MAX, core -> new LinkedHashMap<>(positions));
  }

  /** The positions that are known now, the partition that has waited longest first. */
  public CompletionStage<Map<TopicPartition, Long>> readable() {
    return when(
        core -> isResolved(core) || !positions.isEmpty(), READ_WAIT_MAX, core -> beginRead());
  }

  /** Like {@link #readable}, but does not wait for a first position. */
  public CompletionStage<Map<TopicPartition, Long>> readableNow() {
    return ask(core -> beginRead());
  }

  private Map<TopicPartition, Long> beginRead() {
    // As in Kafka: without a commit, the next consumer would begin at a later end.
    resetTo.forEach((partition, start) ->
        delivered.put(partition, Math.min(start, positions.getOrDefault(partition, start))));
    resetTo.clear();
    reading.clear();
    reading.addAll(positions.keySet());
    return new LinkedHashMap<>(positions);
  }

  /**
   * Notes the records of a response. Until {@link #confirm}, they are read again and not committed.
   *
   * @param from the positions that were read
   * @param to the offsets after the records
   * @return false if a partition was revoked meanwhile; then the records must not be delivered
   */
  public CompletionStage<Boolean> offer(
      Map<TopicPartition, Long> from, Map<TopicPartition, Long> to) {
    return ask(core -> {
      offered.clear();
      if (!reading.containsAll(to.keySet())
          || !to.keySet().stream()
              .allMatch(one -> Objects.equals(positions.get(one), from.get(one)))) {
        return false;
      }
      offered.putAll(to);
      return true;
    });
  }

  /** Moves past the records of the last {@link #offer}, which must be the last operation. */
  public CompletionStage<Void> confirm() {
    return calls()
        .ask((core, done) -> {
          positions.keySet().removeAll(offered.keySet());
          positions.putAll(offered);
          delivered.putAll(offered);
          offered.clear();
          done.complete(null);
        });
  }

  /**
   * Continues at other offsets. The result is false, and nothing changes, unless all partitions are
   * assigned.
   */
  public CompletionStage<Boolean> seek(Map<TopicPartition, Long> offsets) {
    Predicate<GroupConsumerCore> areAssigned =
        core -> positions.keySet().containsAll(offsets.keySet());
    return when(
        areAssigned.or(this::isResolved),
        WAIT_MAX,
        core -> {
          if (!areAssigned.test(core)) {
            return false;
          }
          positions.putAll(offsets);
          // The client may go back because a response was lost.
          delivered.replaceAll(
              (partition, next) -> Math.min(next, offsets.getOrDefault(partition, next)));
          return true;
        });
  }

  /** Commits all delivered records. */
  public CompletionStage<Void> commitDelivered() {
    return ask(core -> delivered.isEmpty())
        .thenCompose(isEmpty ->
            isEmpty
                ? CompletableFuture.completedFuture(null)
                : commit(() -> new HashMap<>(delivered), NO_EPOCH)
                    .thenAccept(
                        offsets -> calls().tell(core -> offsets.forEach(delivered::remove))));
  }

  /** Commits any offsets in the name of this consumer. */
  public CompletionStage<Void> commit(Map<TopicPartition, Long> offsets) {
    return commit(() -> offsets, NO_EPOCH)
        .thenAccept(
            committed -> calls().tell(core -> resetTo.keySet().removeAll(committed.keySet())));
  }

  /**
   * Commits, and tries once more if the member epoch has changed.
   *
   * @param offsets is called in the stage for each attempt, so that the offsets belong to its epoch
   * @param staleEpoch the member epoch of the first attempt
   */
  private CompletionStage<Map<TopicPartition, Long>> commit(
      Supplier<Map<TopicPartition, Long>> offsets, int staleEpoch) {
    Function<GroupConsumerCore, Optional<GroupMemberIdentity>> current =
        core ->
            core.memberOf(List.of(), staleEpoch, nowMs())
                .filter(member -> staleEpoch == NO_EPOCH || member.epoch() != staleEpoch);
    return when(
            core -> current.apply(core).isPresent(),
            WAIT_MAX,
            core -> current.apply(core).map(member -> new Commit(member, offsets.get())))
        .thenApply(commit ->
            commit.orElseThrow(() ->
                new CoordinatorNotAvailableException("the consumer has not joined its group yet")))
        .thenCompose(commit ->
            send(commit)
                .thenApply(done -> commit.offsets())
                .exceptionallyCompose(failure ->
                    staleEpoch == NO_EPOCH
                            && CompletionCause.of(failure) instanceof StaleMemberEpochException
                        ? commit(offsets, commit.member().epoch())
                        : CompletableFuture.failedStage(failure)));
  }

  private CompletionStage<Void> send(Commit commit) {
    return commit.offsets().isEmpty()
        ? CompletableFuture.completedFuture(null)
        : options
            .requests()
            .commit(
                options.group(),
                commit.member().memberId(),
                commit.member().epoch(),
                commit.offsets());
  }

  /**
   * Commits the delivered records if this consumer does so by itself. If that fails, the next
   * commit includes them.
   */
  public CompletionStage<Void> autoCommit() {
    return options.autoCommit()
        ? commitDelivered().exceptionally(failure -> null)
        : CompletableFuture.completedFuture(null);
  }

  /**
   * Leaves the group without a commit. Never fails: the group removes a silent member after its
   * session.
   */
  public CompletionStage<Void> close() {
    calls().tell(core -> stop(null));
    return ended().handle((done, failure) -> null);
  }

  private <T> CompletionStage<T> ask(Function<GroupConsumerCore, T> question) {
    return calls()
        .ask((core, answer) -> {
          forgetRecreatedTopics();
          answer.complete(question.apply(core));
        });
  }

  /** Asks as soon as a condition is met, or after a time limit. */
  private <T> CompletionStage<T> when(
      Predicate<GroupConsumerCore> condition,
      Duration limit,
      Function<GroupConsumerCore, T> question) {
    return calls()
        .<Void>ask((core, met) ->
            waiters.add(
                new Waiter(
                    condition,
                    met.completeOnTimeout(null, limit.toMillis(), TimeUnit.MILLISECONDS))))
        .thenCompose(met -> ask(question));
  }

  @Override
  protected GroupConsumerCore createCore(List<BrokerAddress> bootstrap) {
    return SourceCores.withoutPrefetch(mode, options.config(), bootstrap);
  }

  @Override
  protected void afterPoll(GroupConsumerCore core) {
    options.onHeapBytes().accept(subscriptionBytes + heapBytes(core));
    if (core.failure() != null) {
      stop(core.failure());
      return;
    }
    forgetRecreatedTopics();
    core.takeLost().forEach(lost -> forget(lost.partition()));
    release(core, core.takeReleasing());
    List<AssignedPartition> added = core.takeNew(nowMs());
    if (!added.isEmpty()) {
      // Too many end the stage, whose every poll would take long.
      EqualHashes hashes = new EqualHashes();
      core.assignments().forEach(assigned -> hashes.add(assigned.partition()));
      calls()
          .tell(
              same -> added.forEach(partition -> same.start(partition, inheritedStart(partition))));
    }
    core.fetch()
        .positions()
        .forEach((partition, start) -> begin(core, core.assignment(partition), start));
    waiters.removeIf(waiter ->
        waiter.met().isDone() || (waiter.condition().test(core) && waiter.met().complete(null)));
  }

  /** The core knows all partitions of each topic that it has ever read. */
  private static long heapBytes(GroupConsumerCore core) {
    return PARTITION_BYTES * core.assignments().size()
        + core.fetch().metadata().current().topics().stream()
            .mapToLong(topic -> MetadataSize.ofTopic(topic.partitions().size()))
            .sum();
  }

  private Optional<Position> inheritedStart(AssignedPartition assignment) {
    if (!assignment.topicId().equals(topicIds.get(assignment.partition()))) {
      forget(assignment.partition());
    }
    return Optional.ofNullable(inherited.get(assignment.partition())).map(Position.Known::new);
  }

  private void begin(GroupConsumerCore core, AssignedPartition assignment, long start) {
    TopicPartition partition = assignment.partition();
    if (positions.containsKey(partition)) {
      return;
    }
    if (isRecreated(partition, assignment.topicId())) {
      // The core fetches nothing, so no error tells it. With the new ID, it assigns the partition
      // again.
      core.fetch().metadata().markStale();
      return;
    }
    positions.put(partition, start);
    topicIds.put(partition, assignment.topicId());
    if (inherited.remove(partition) == null && !assignment.hasCommittedOffset()) {
      resetTo.put(partition, start);
    }
  }

  private boolean isRecreated(TopicPartition partition, Uuid topicId) {
    Uuid current = options.topicIds().apply(partition.topic());
    return current != null && !current.equals(topicId);
  }

  private boolean isResolved(GroupConsumerCore core) {
    return core.isResolved()
        && core.assignments().stream()
            .noneMatch(one -> isRecreated(one.partition(), one.topicId()));
  }

  /** Reads and commits go by name, so the offsets of a deleted topic would apply to the new one. */
  private void forgetRecreatedTopics() {
    topicIds.entrySet().stream()
        .filter(one -> isRecreated(one.getKey(), one.getValue()))
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::forget);
  }

  /**
   * Commits once before the partitions are given up. If that fails, the next owner reads the
   * records again.
   */
  private void release(GroupConsumerCore core, List<AssignedPartition> revoked) {
    if (revoked.isEmpty()) {
      return;
    }
    Map<TopicPartition, Long> last = new HashMap<>(options.autoCommit() ? delivered : Map.of());
    revoked.forEach(one -> forget(one.partition()));
    last.keySet().removeAll(positions.keySet());
    Callbacks.onComplete(
        core.memberOf(revoked, NO_EPOCH, nowMs())
            .map(member -> send(new Commit(member, last)))
            .orElseGet(() -> CompletableFuture.completedFuture(null)),
        (done, failure) -> calls().tell(same -> revoked.forEach(same::released)));
  }

  private void forget(TopicPartition partition) {
    positions.remove(partition);
    offered.remove(partition);
    delivered.remove(partition);
    resetTo.remove(partition);
    inherited.remove(partition);
    topicIds.remove(partition);
    reading.remove(partition);
  }

  @Override
  protected List<OutgoingRequest> onStop(GroupConsumerCore core) {
    hasStopped = true;
    OutgoingRequest leave = core.leave();
    return leave == null ? List.of() : List.of(leave);
  }
}
