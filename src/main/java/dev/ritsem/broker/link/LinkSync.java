package dev.ritsem.broker.link;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.copy.PartitionOffsets;
import dev.ritsem.broker.copy.PartitionOffsets.Kind;
import dev.ritsem.broker.copy.PartitionOffsets.Wanted;
import dev.ritsem.broker.copy.SourceConfigs;
import dev.ritsem.broker.link.SourceTopics.Followed;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.link.LinkEvent.MirrorCaughtUp;
import dev.ritsem.broker.metadata.link.LinkRequest.NoteCaughtUp;
import dev.ritsem.broker.metadata.link.LinksImage;
import dev.ritsem.broker.metadata.link.LinksImage.Mirrored;
import dev.ritsem.broker.metadata.link.Mirror;
import dev.ritsem.wire.calls.LinkComparison;
import dev.ritsem.wire.calls.LinkComparison.Fence;
import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.calls.LinksReport;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies everything of a link but the records, in rounds. A round follows the source's topics and
 * takes a {@link RestorePoint}, whose group offsets are committed once all mirrors have its
 * records. One broker does this, on the link's thread.
 */
final class LinkSync {
  private static final Logger logger = LoggerFactory.getLogger(LinkSync.class);

  private static final int ROUNDS_PER_CONFIG_READING = 6;
  private static final int PROBLEMS_MAX = 100;
  private static final long DELAY_NOTICE_MS = 60_000;

  /**
   * {@link Mirror#caughtUpAtMs} is written when it has aged by this part of delete.retention.ms.
   */
  private static final int RETENTION_PART = 10;

  private final LinkDefinition link;
  private final RunningLinks.Parts node;
  private final Executor thread;
  private final SourceCluster source;
  private final SourceTopics topics;
  private final GroupOffsetCopy groups;
  private final SourceAccess access;
  private final SourceUsers users;
  private final SourceFence fence;

  /** The end of the last round that was requested; never fails. */
  private CompletionStage<?> idle = CompletableFuture.completedFuture(null);

  private int rounds;
  private boolean isClosed;

  /**
   * Waits for its records. Newer points would never be reached by a mirror that is always behind.
   */
  private @Nullable RestorePoint pending;

  private @Nullable RestorePoint lastCompared;
  private long offsetsReadMs = MirrorPartitionCore.UNKNOWN;
  private List<String> topicProblems = List.of();
  private List<String> groupProblems = List.of();
  private List<String> accessProblems = List.of();
  private List<String> userNotices = List.of();
  private String failure = "";
  private String delay = "";

  LinkSync(LinkDefinition link, RunningLinks.Parts node, Executor thread, SourceCluster source) {
    this.link = link;
    this.node = node;
    this.thread = thread;
    this.source = source;
    this.topics = new SourceTopics(link, node, thread, source);
    this.fence =
        new SourceFence(node.images().current().clusterId() + "/" + link.name(), source, thread);
    this.access = new SourceAccess(link, node, thread, source);
    this.users = new SourceUsers(link, node, thread, source);
    this.groups =
        new GroupOffsetCopy(link, thread, source, new ClusterClient(node.brokers(), node.self()));
  }

  /** Runs a round now, and others until it is closed. */
  void start() {
    if (!isClosed) {
      Callbacks.onComplete(
          inTurn(this::round),
          (done, failed) ->
              node.timers().afterMs(node.intervalMs(), () -> thread.execute(this::start)),
          thread);
    }
  }

  void close() {
    isClosed = true;
    source.close();
  }

  LinksReport.Sync report() {
    return new LinksReport.Sync(
        offsetsReadMs < 0 ? offsetsReadMs : Math.max(0, node.clock().nowMs() - offsetsReadMs),
        problems());
  }

  private List<String> problems() {
    return limited(
        Stream.of(List.of(failure, delay), topicProblems, groupProblems, accessProblems)
            .flatMap(List::stream)
            .filter(text -> !text.isEmpty())
            .toList());
  }

  private static List<String> limited(List<String> all) {
    return all.size() <= PROBLEMS_MAX
        ? all
        : Stream.concat(
                all.stream().limit(PROBLEMS_MAX),
                Stream.of("%s more problems".formatted(all.size() - PROBLEMS_MAX)))
            .toList();
  }

  private <T> CompletionStage<T> inTurn(Supplier<CompletionStage<T>> round) {
    CompletionStage<T> ended =
        idle.thenComposeAsync(before -> round.get(), thread)
            .whenCompleteAsync((result, failed) -> ended(failed), thread);
    idle = ended.exceptionally(failed -> null);
    return ended;
  }

  private void ended(@Nullable Throwable failed) {
    String next =
        failed == null
            ? ""
            : "Cannot copy topics and group offsets: " + CompletionCause.messageOf(failed);
    if (!isClosed && failure.isEmpty() != next.isEmpty()) {
      logger.warn(
          "Link {}: {}",
          link.name(),
          next.isEmpty() ? "copying topics and group offsets again" : next);
    }
    failure = next;
    if (failed != null) {
      source.reconnect();
    }
  }

  private CompletionStage<Void> round() {
    return followTopics(rounds++ % ROUNDS_PER_CONFIG_READING == 0)
        .thenComposeAsync(
            followed ->
                MirrorReports.read(link.name(), node)
                    .thenComposeAsync(
                        reports ->
                            noteCaughtUp(reports)
                                .thenComposeAsync(noted -> applyPending(followed, reports), thread),
                        thread)
                    .thenComposeAsync(
                        applied -> pending == null ? takePending(followed) : done(), thread),
            thread);
  }

  private CompletionStage<Void> followAccess() {
    return access
        .follow()
        .thenAcceptAsync(problems -> accessProblems = problems, thread)
        .thenComposeAsync(followed -> users.follow(), thread)
        .thenAcceptAsync(notices -> userNotices = notices, thread);
  }

  /** Begins with the ACLs, so that they protect a new mirror from its start. */
  private CompletionStage<Followed> followTopics(boolean readsAllConfigs) {
    return (link.copiesAccess() ? followAccess() : done())
        .thenComposeAsync(copied -> topics.follow(readsAllConfigs), thread)
        .thenApplyAsync(
            followed -> {
              topicProblems = List.copyOf(followed.problems());
              return followed;
            },
            thread);
  }

  private CompletionStage<Void> takePending(Followed followed) {
    return take(followed, /* requireStable= */ false)
        .thenAcceptAsync(reading -> pending = reading.point(), thread);
  }

  /** A partition that has stopped holds up all offsets: it may lack the output of any consumer. */
  private CompletionStage<Void> applyPending(Followed followed, MirrorReports reports) {
    RestorePoint point = pending;
    delay = "";
    if (point == null || !mirrorsOf(followed).entrySet().containsAll(point.mirrors().entrySet())) {
      pending = null;
      return done();
    }
    List<TopicPartition> behind = reports.behind(point);
    if (behind.isEmpty()) {
      return apply(point);
    }
    if (reports.askedMs() - point.timeMs() > DELAY_NOTICE_MS) {
      delay =
          "The group offsets wait for the records of %s%s."
              .formatted(
                  behind.getFirst(),
                  behind.size() > 1 ? " and " + (behind.size() - 1) + " more" : "");
    }
    return done();
  }

  /** Runs a round of its own, whose point is compared with the mirrors at once. */
  CompletionStage<LinkComparison> compare() {
    return inTurn(
        () -> followTopics(/* readsAllConfigs= */ true).thenComposeAsync(this::compare, thread));
  }

  /** The fence comes first: behind it, a reading without unsettled partitions is final. */
  private CompletionStage<LinkComparison> compare(Followed followed) {
    return fence
        .state(mirroredConfigs(followed), partitionsOf(followed).values())
        .thenComposeAsync(state -> read(followed, state), thread)
        .thenComposeAsync(
            found ->
                MirrorReports.read(link.name(), node)
                    .thenComposeAsync(reports -> compare(found, reports), thread),
            thread);
  }

  private Map<String, SourceConfigs> mirroredConfigs(Followed followed) {
    return topics.configsOf(
        followed, topic -> topics.mirrorOf(node.images().current(), topic).isPresent());
  }

  /** The source, as a switch needs to know it. */
  private record SourceState(
      RestorePoint point, int unsettled, Fence fence, List<String> notices) {}

  private CompletionStage<SourceState> read(Followed followed, Fence state) {
    List<String> notices =
        Stream.of(followed.notices(), userNotices, access.notice().stream().toList())
            .flatMap(List::stream)
            .toList();
    return take(followed, /* requireStable= */ true)
        .thenComposeAsync(
            reading ->
                countUnsettled(followed, reading)
                    .thenApply(
                        unsettled -> new SourceState(reading.point(), unsettled, state, notices)),
            thread);
  }

  /** Sets or lifts the fence of the source's topics that have mirrors. */
  CompletionStage<Void> fence(boolean isFenced) {
    return inTurn(() ->
        topics
            .follow(/* readsAllConfigs= */ true)
            .thenComposeAsync(
                followed -> {
                  // A promotion makes the fence final.
                  var _ = LinksImage.of(node.images().current()).requireFollowing(link.name());
                  return isFenced
                      ? fence.close(mirroredConfigs(followed))
                      : fence.lift(topics.configsOf(followed, topic -> true));
                },
                thread));
  }

  /**
   * Records above the high watermark may be acknowledged with {@code acks=1}, and cannot be
   * fetched.
   */
  private CompletionStage<Integer> countUnsettled(Followed followed, Reading reading) {
    Collection<Wanted> partitions = partitionsOf(followed).values();
    return sourceOffsets(partitions, Kind.LAST_STABLE_OFFSET)
        .thenCombine(
            sourceOffsets(partitions, Kind.LOG_END),
            (stable, logEnds) ->
                reading.unstableGroups()
                    + (int)
                        reading.point().ends().entrySet().stream()
                            .filter(end ->
                                !end.getValue().equals(stable.get(end.getKey()))
                                    || !end.getValue().equals(logEnds.get(end.getKey())))
                            .count());
  }

  private CompletionStage<LinkComparison> compare(SourceState found, MirrorReports reports) {
    RestorePoint newest = found.point();
    RestorePoint earlier = lastCompared;
    boolean isUnchanged = earlier != null && earlier.hasStateOf(newest);
    // The mirrors cannot have been confirmed since the newest reading yet.
    RestorePoint point = earlier != null && isUnchanged ? earlier : newest;
    lastCompared = point;
    int behind = reports.behind(point).size();
    if (behind == 0) {
      groups.forgetCommitted();
    }
    return (behind == 0 ? apply(newest) : done())
        .thenApplyAsync(
            applied ->
                new LinkComparison(
                    point.ends().size(),
                    behind,
                    reports.lagRecords(point),
                    found.unsettled(),
                    point.offsets().size(),
                    isUnchanged,
                    found.fence(),
                    obstacles(point, behind == 0),
                    found.notices()),
            thread);
  }

  /** What keeps a link from being complete, however long one waits. */
  private List<String> obstacles(RestorePoint point, boolean hasCommitted) {
    List<String> all = new ArrayList<>(topicProblems);
    all.addAll(hasCommitted ? groupProblems : List.of());
    all.addAll(accessProblems);
    for (Mirrored one : LinksImage.mirrorsOf(node.images().current(), link.name())) {
      if (!one.mirror().stopped().isEmpty()) {
        all.add("Partitions of %s have stopped.".formatted(one.topic().name()));
      }
      if (!point.mirrors().containsKey(one.topic().name())) {
        all.add(
            "The source no longer has the topic of mirror %s. Delete the mirror, or promote the link to keep it."
                .formatted(one.topic().name()));
      }
    }
    return limited(all);
  }

  private record Reading(RestorePoint point, int unstableGroups) {}

  private CompletionStage<Reading> take(Followed followed, boolean requireStable) {
    if (followed.lacksCoordinator()) {
      throw new CoordinatorNotAvailableException(
          "A partition of __consumer_offsets has no leader at the source");
    }
    long timeMs = node.clock().nowMs();
    SortedMap<TopicPartition, Wanted> partitions = partitionsOf(followed);
    Map<String, TopicId> mirrors = mirrorsOf(followed);
    return groups
        .read(partitions.keySet(), requireStable)
        .thenComposeAsync(
            read ->
                sourceOffsets(partitions.values(), Kind.HIGH_WATERMARK)
                    .thenApply(ends ->
                        new Reading(
                            new RestorePoint(
                                timeMs,
                                node.clock().nowMs(),
                                read.offsets(),
                                read.shareGroups(),
                                ends,
                                mirrors),
                            read.unstable())),
            thread);
  }

  /** The IDs of the mirrors whose topics the source has, by their names. */
  private Map<String, TopicId> mirrorsOf(Followed followed) {
    ClusterImage image = node.images().current();
    return followed.topics().stream()
        .flatMap(topic -> topics.mirrorOf(image, topic).stream())
        .collect(Collectors.toMap(one -> one.topic().name(), one -> one.topic().id()));
  }

  /** The source's partitions that have mirrors, by the names of those. */
  private SortedMap<TopicPartition, Wanted> partitionsOf(Followed followed) {
    SortedMap<TopicPartition, Wanted> all = new TreeMap<>();
    for (MetadataResponseTopic topic : followed.topics()) {
      topics
          .mirrorOf(node.images().current(), topic)
          .ifPresent(one -> {
            for (MetadataResponsePartition partition : topic.partitions()) {
              TopicPartition name =
                  new TopicPartition(one.mirror().sourceTopic(), partition.partitionIndex());
              all.put(
                  mirrorOf(name),
                  new Wanted(name, leaderOf(name, partition), partition.leaderEpoch()));
            }
          });
    }
    return all;
  }

  private static BrokerId leaderOf(TopicPartition name, MetadataResponsePartition partition) {
    if (partition.leaderId() < 0) {
      throw new LeaderNotAvailableException("%s has no leader at the source".formatted(name));
    }
    return new BrokerId(partition.leaderId());
  }

  private TopicPartition mirrorOf(TopicPartition name) {
    return new TopicPartition(link.prefix() + name.topic(), name.partition());
  }

  private CompletionStage<SortedMap<TopicPartition, Long>> sourceOffsets(
      Collection<Wanted> partitions, Kind kind) {
    return source
        .ask(cluster -> PartitionOffsets.list(cluster.brokers(), partitions, kind))
        .thenApply(found -> {
          SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
          found.all().forEach((name, offset) -> offsets.put(mirrorOf(name), offset));
          return offsets;
        });
  }

  private CompletionStage<Void> apply(RestorePoint point) {
    // An older point must not follow.
    pending = null;
    delay = "";
    return groups
        .commit(point, () -> !isClosed && node.lease().held())
        .thenAcceptAsync(
            problems -> {
              groupProblems = problems;
              offsetsReadMs = point.timeMs();
            },
            thread);
  }

  private CompletionStage<Void> noteCaughtUp(MirrorReports reports) {
    List<MirrorCaughtUp> due =
        LinksImage.mirrorsOf(node.images().current(), link.name()).stream()
            .filter(one -> isWorthNoting(one, reports.caughtUpAtMs(one)))
            .map(one -> new MirrorCaughtUp(one.topic().id(), reports.caughtUpAtMs(one)))
            .limit(RequestLimits.EVENTS_MAX)
            .toList();
    return due.isEmpty()
        ? done()
        : node.controller().ask(new NoteCaughtUp(due)).thenAccept(changes -> {});
  }

  private static boolean isWorthNoting(Mirrored one, long caughtUpAtMs) {
    long gainMs = caughtUpAtMs - one.mirror().caughtUpAtMs();
    return one.mirror().isUnconfirmed()
        ? gainMs > 0
        : one.isCompacted()
            && gainMs > one.topic().own(TopicSettings.DELETE_RETENTION_MS) / RETENTION_PART;
  }

  private static CompletionStage<Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
