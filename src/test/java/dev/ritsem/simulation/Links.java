package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.link.LinkSettings;
import dev.ritsem.broker.link.LinkSources.Connections;
import dev.ritsem.broker.metadata.link.ClusterLink;
import dev.ritsem.broker.metadata.link.LinkRequest.ChangeLinkState;
import dev.ritsem.broker.metadata.link.LinkRequest.CreateLink;
import dev.ritsem.broker.metadata.link.LinksImage;
import dev.ritsem.broker.metadata.link.MirrorStop;
import dev.ritsem.broker.metadata.topic.TopicRef;
import dev.ritsem.broker.metadata.topic.TopicRequest.DeleteTopics;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.node.internal.feature.Feature;
import dev.ritsem.node.internal.feature.LinkFeature;
import dev.ritsem.node.internal.feature.TransactionFeature;
import dev.ritsem.simulation.Operator.Operation;
import dev.ritsem.simulation.invariant.Invariant;
import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.calls.LinkState;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Links the cluster to itself, so that every fault hits both ends. The link is cut and paused at
 * times. In some runs it is promoted or switched, and in some its mirror is deleted and copied
 * again.
 */
final class Links extends MirrorChecks {
  /** The source's leader epochs stay far below, and a mirror's own are above. */
  static final int MIRROR_EPOCH_MIN = 10_000;

  private static final LinkDefinition LINK =
      new LinkDefinition(
          "self", "localhost:9092", "", ClusterScenario.TOPIC, ".*", PREFIX, 3, false, false);

  private static final int STEP_MS = 150;

  private static final int OUTAGE_MS_MAX = 6_000;

  /** What the links must have met. */
  enum Mechanism {
    COPIED_OFFSETS,
    DIVERGED,
    SWITCHED,
    DAMAGED_MIRROR,
    SECOND_COPY
  }

  /** What the operator does besides interrupting the link. */
  private enum Ending {
    NONE,
    PROMOTION,
    SWITCH,
    RESYNC
  }

  private final Set<Mechanism> reached = EnumSet.noneOf(Mechanism.class);

  /**
   * The end of the source's log when a group's client sent an offset, by the source's topic, the
   * mirror's group and the offset.
   */
  private final Map<String, NavigableMap<Long, Long>> endsAtCommit = new HashMap<>();

  private @Nullable LinkSwitchover switchover;
  private long deleteAtMs = Long.MAX_VALUE;

  private long createAtMs;
  private long promoteAtMs = Long.MAX_VALUE;
  private long endMs;
  private long cutUntilMs;
  private long pausedUntilMs;

  Set<Mechanism> reached() {
    if (hasDamagedMirror()) {
      reached.add(Mechanism.DAMAGED_MIRROR);
    }
    return reached;
  }

  @Override
  ClusterScenario scenario(ClusterScenario any) {
    return super.scenario(any).withSettings(Map.of(LinkSettings.SYNC_INTERVAL_MS, "300"));
  }

  @Override
  List<Feature> moreFeatures(Cluster cluster, TransactionFeature transactions) {
    return List.of(
        new LinkFeature(node ->
            link ->
                new Connections(
                    new ClusterClient(sourceBrokers(cluster, node.cluster().brokers()), ANY),
                    () -> {})));
  }

  private BrokerClient sourceBrokers(Cluster cluster, BrokerClient brokers) {
    return (broker, api, request, version) ->
        cluster.scheduler().nowMs() < cutUntilMs
            ? CompletableFuture.failedFuture(new NetworkException("the link is cut"))
            : brokers.send(resolve(broker), api, request, version);
  }

  /** What only the other invariants are told. */
  Invariant listener() {
    return new SourceListener() {
      @Override
      public void offsetSent(String group, long offset) {
        List<ObservedPartition> partitions = cluster().observer().clientPartitions();
        if (partitions.size() == 1) {
          endsAtCommit
              .computeIfAbsent(
                  partitions.getFirst().id().topicId() + PREFIX + group, first -> new TreeMap<>())
              .put(offset, partitions.getFirst().log().endOffset());
        }
      }
    };
  }

  @Override
  void formed(Cluster cluster) {
    long nowMs = cluster.scheduler().nowMs();
    Random random = cluster.random();
    boolean diverges = cluster.scenario().operations().contains(Operation.ACCEPT_LOSS);
    createAtMs = nowMs + (diverges || random.nextBoolean() ? 0 : random.nextInt(OUTAGE_MS_MAX));
    endMs = nowMs + faultsMs();
    long laterMs = createAtMs + 1_000 + random.nextInt(OUTAGE_MS_MAX);
    switch (diverges ? Ending.NONE : Ending.values()[random.nextInt(Ending.values().length)]) {
      case NONE -> {}
      case PROMOTION -> promoteAtMs = laterMs;
      case SWITCH ->
          switchover = new LinkSwitchover(cluster, LINK.name(), laterMs, this::presentMirrors);
      case RESYNC -> deleteAtMs = laterMs;
    }
    step(cluster);
  }

  /** Requests get lost or are decided late, so each step follows from the committed metadata. */
  private void step(Cluster cluster) {
    long nowMs = cluster.scheduler().nowMs();
    ClusterLink link = LinksImage.of(cluster.observer().image()).links().get(LINK.name());
    if (link == null && nowMs >= createAtMs) {
      Operator.ask(cluster, new CreateLink(LINK));
    } else if (link != null) {
      interrupt(cluster, nowMs);
      switchOrResync(cluster, nowMs);
      LinkState wanted =
          nowMs >= promoteAtMs
              ? LinkState.PROMOTED
              : nowMs < pausedUntilMs ? LinkState.PAUSED : LinkState.FOLLOWING;
      if (link.state() != wanted) {
        cluster.trace().fault("the link is to be " + wanted);
        Operator.ask(cluster, new ChangeLinkState(LINK.name(), wanted));
      }
    }
    check();
    cluster.scheduler().afterMs(STEP_MS, () -> step(cluster));
  }

  private void switchOrResync(Cluster cluster, long nowMs) {
    if (switchover != null) {
      switchover.step();
      if (switchover.hasSucceeded() && reached.add(Mechanism.SWITCHED)) {
        promoteAtMs = nowMs;
      }
    }
    if (nowMs >= deleteAtMs && !mirrors.isEmpty() && !reached.contains(Mechanism.SECOND_COPY)) {
      TopicId first = mirrors.keySet().iterator().next().topicId();
      if (TopicsImage.of(cluster.observer().image()).find(first) == null) {
        reached.add(Mechanism.SECOND_COPY);
      } else {
        cluster.trace().fault("the mirror is to be deleted");
        Operator.ask(cluster, new DeleteTopics(List.of(TopicRef.of(first)), null));
      }
    }
  }

  private void interrupt(Cluster cluster, long nowMs) {
    Random random = cluster.random();
    if (nowMs < endMs && nowMs > Math.max(cutUntilMs, pausedUntilMs) && random.nextInt(40) == 0) {
      long untilMs = nowMs + random.nextInt(OUTAGE_MS_MAX);
      cluster.trace().fault("the link is interrupted for %d ms".formatted(untilMs - nowMs));
      if (random.nextBoolean()) {
        cutUntilMs = untilMs;
      } else {
        pausedUntilMs = untilMs;
      }
    }
  }

  private void check() {
    checkMirrors();
    for (ObservedMirror mirror : presentMirrors()) {
      mirror
          .stop()
          .filter(stop -> stop.reason() == MirrorStop.Reason.DIVERGED)
          .ifPresent(stop -> reached.add(Mechanism.DIVERGED));
    }
  }

  @Override
  CompletionStage<ApiMessage> sent(
      BrokerProcess from, BrokerId to, ApiMessage request, CompletionStage<ApiMessage> response) {
    if (request instanceof OffsetCommitRequestData commit && commit.groupId().startsWith(PREFIX)) {
      from.checkAfterAction(() -> checkOffsetsFollowRecords(commit));
    }
    return response;
  }

  /**
   * Whatever the source had committed when a client sent its offset may be that client's output.
   */
  private void checkOffsetsFollowRecords(OffsetCommitRequestData commit) {
    commit
        .topics()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(partition ->
                    mirrors.forEach((id, mirror) -> {
                      if (id.partition() == partition.partitionIndex() && mirror.exists()) {
                        long offset = partition.committedOffset();
                        long required =
                            Math.max(
                                offset,
                                endsAtCommit
                                    .getOrDefault(
                                        mirror.sourceId() + commit.groupId(), new TreeMap<>())
                                    .getOrDefault(offset, 0L));
                        if (mirror.committedEnd() < required) {
                          throw new AssertionError(
                              "OffsetsFollowRecords: %s gets offset %d, but %s is committed up to %d of %d"
                                  .formatted(
                                      commit.groupId(),
                                      offset,
                                      id,
                                      mirror.committedEnd(),
                                      required));
                        }
                        reached.add(Mechanism.COPIED_OFFSETS);
                      }
                    })));
  }

  @Override
  @Nullable String obstacle(Cluster cluster) {
    ClusterLink link = LinksImage.of(cluster.observer().image()).links().get(LINK.name());
    LinkState last = promoteAtMs == Long.MAX_VALUE ? LinkState.FOLLOWING : LinkState.PROMOTED;
    if (link == null
        || link.state() != last
        || (switchover != null && !switchover.isOver())
        || (last == LinkState.FOLLOWING && presentMirrors().isEmpty())) {
      return "the link is %s, with %d mirrors".formatted(link, mirrors.size());
    }
    return presentMirrors().stream()
        .flatMap(mirror -> Stream.ofNullable(mirror.obstacle()))
        .findFirst()
        .orElse(null);
  }
}
