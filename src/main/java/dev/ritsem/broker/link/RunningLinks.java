package dev.ritsem.broker.link;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CoalescedTask;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.Timers;
import dev.ritsem.broker.copy.ScramUsers;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.link.ClusterLink;
import dev.ritsem.broker.metadata.link.LinksImage;
import dev.ritsem.broker.metadata.link.LinksImage.Mirrored;
import dev.ritsem.broker.metadata.link.Mirror;
import dev.ritsem.broker.metadata.topic.MirrorTopics;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.wire.calls.CredentialsReport;
import dev.ritsem.wire.calls.LinkComparison;
import dev.ritsem.wire.calls.LinkState;
import dev.ritsem.wire.calls.LinksReport;
import dev.ritsem.wire.calls.LinksReport.Progress;
import dev.ritsem.wire.calls.MirrorComparison;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.routing.BrokerClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Runs this broker's part of the links in the metadata. Without a link it has no task and no timer.
 * Thread-safe.
 */
public final class RunningLinks {
  private final Parts node;
  private final Executor thread;
  private final CoalescedTask update;

  /** Changed on {@link #thread}. */
  private final Map<String, RunningLink> running = new ConcurrentHashMap<>();

  private volatile boolean isUsed;
  private volatile boolean isClosed;

  /**
   * What links need of their node.
   *
   * @param brokers of this cluster
   * @param superUsers of this cluster, as principals
   * @param threads may block
   * @param intervalMs between two rounds of {@link LinkSync}
   */
  public record Parts(
      BrokerId self,
      ImagePublisher images,
      Controller controller,
      Replicas replicas,
      BrokerClient brokers,
      LeadershipLease lease,
      LinkSources sources,
      Set<String> superUsers,
      Executor threads,
      Clock clock,
      Timers timers,
      long intervalMs) {}

  public RunningLinks(Parts node) {
    this.node = node;
    this.thread = FairExecutor.inOrder(node.threads(), 1).of(this);
    this.update = new CoalescedTask(thread, this::followImage);
  }

  /** Called with each image. */
  public void imageChanged(ClusterImage image) {
    if (LinksImage.of(image).links().size() > 0 || isUsed) {
      isUsed = true;
      update.request();
    }
  }

  private void followImage() {
    LinksImage links = LinksImage.of(node.images().current());
    for (RunningLink link : List.copyOf(running.values())) {
      if (!new ClusterLink(link.definition(), LinkState.FOLLOWING)
          .equals(links.links().get(link.definition().name()))) {
        running.remove(link.definition().name());
        Callbacks.logFailure(link.close());
      }
    }
    for (ClusterLink link : links.links()) {
      if (link.state() == LinkState.FOLLOWING && !isClosed) {
        running.computeIfAbsent(link.name(), name -> start(link)).imageChanged();
      }
    }
  }

  private RunningLink start(ClusterLink link) {
    RunningLink started = new RunningLink(link.definition(), node);
    started.start();
    return started;
  }

  /** What this broker knows about all links. */
  public CompletionStage<LinksReport> describe() {
    ClusterImage image = node.images().current();
    List<CompletableFuture<LinksReport.Entry>> entries = new ArrayList<>();
    for (ClusterLink link : LinksImage.of(image).links()) {
      LinksReport.Entry known = inMetadata(link, LinksImage.mirrorsOf(image, link.name()));
      RunningLink one = running.get(link.name());
      entries.add(
          one == null
              ? CompletableFuture.completedFuture(known)
              : one.complete(known).toCompletableFuture());
    }
    return CompletableFuture.allOf(entries.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> new LinksReport(entries.stream().map(CompletableFuture::join).toList()));
  }

  private static LinksReport.Entry inMetadata(ClusterLink link, List<Mirrored> mirrors) {
    long unknown = MirrorPartitionCore.UNKNOWN;
    return new LinksReport.Entry(
        link.definition(),
        link.state(),
        mirrors.stream()
            .map(one -> new LinksReport.Topic(one.topic().name(), one.topic().partitions().size()))
            .toList(),
        mirrors.stream()
            .flatMap(one ->
                one.mirror().stopped().stream()
                    .map(stop ->
                        new Progress(
                            one.topic().name(),
                            stop.partition(),
                            unknown,
                            unknown,
                            unknown,
                            0,
                            /* isStopped= */ true,
                            stop.describe())))
            .toList(),
        null);
  }

  /**
   * Compares a link with its source.
   *
   * @return fails with a {@link WireException}: NOT_CONTROLLER if another broker does that
   */
  public CompletionStage<LinkComparison> compare(String name) {
    return explained(following(name).askSync(LinkSync::compare), ErrorCode.NOT_CONTROLLER);
  }

  /** Sets or lifts the fence at a link's source. Fails like {@link #compare}. */
  public CompletionStage<Void> fenceSource(String name, boolean isFenced) {
    return explained(
        following(name).askSync(sync -> sync.fence(isFenced)), ErrorCode.NOT_CONTROLLER);
  }

  /** What this cluster reveals to the links of others. */
  public CredentialsReport exportCredentials() {
    return ScramUsers.export(node.images().current());
  }

  /** What this broker reports to the links of other clusters. */
  public RitsemCalls.FencesReport describeFences() {
    return SourceFence.describe(node.images().current(), node.replicas());
  }

  /**
   * Compares some batches of a mirror with its source.
   *
   * @return fails with a {@link WireException}
   */
  public CompletionStage<MirrorComparison> verify(RitsemCalls.MirrorPosition at) {
    ClusterImage image = node.images().current();
    TopicImage topic = TopicsImage.of(image).find(at.topic());
    Mirror mirror = topic == null ? null : LinksImage.of(image).mirrors().get(topic.id());
    if (topic == null
        || mirror == null
        || MirrorTopics.linkOf(topic).isEmpty()
        || topic.partition(at.partition()) == null) {
      throw WireException.invalidRequest(
          "%s-%s is no partition of a mirror.".formatted(at.topic(), at.partition()));
    }
    return explained(
        following(MirrorTopics.linkOf(topic))
            .verify(new Mirrored(topic, mirror), at.partition(), at.offset()),
        ErrorCode.INVALID_REQUEST);
  }

  private RunningLink following(String name) {
    var _ = LinksImage.of(node.images().current()).requireFollowing(name);
    return Optional.ofNullable(running.get(name)).orElseThrow(RunningLinks::notResponsible);
  }

  /** The source's error codes would pass for those of this cluster. */
  private static <T> CompletionStage<T> explained(CompletionStage<T> result, ErrorCode own) {
    return result.exceptionally(failure -> {
      throw CompletionCause.of(failure) instanceof WireException known && known.error() == own
          ? known
          : new WireException(ErrorCode.NETWORK_EXCEPTION, CompletionCause.messageOf(failure));
    });
  }

  static WireException notResponsible() {
    return new WireException(
        ErrorCode.NOT_CONTROLLER, "No broker has begun to copy the link's topics.");
  }

  /** Stops all links, and closes their connections. */
  public CompletionStage<Void> close() {
    isClosed = true;
    if (!isUsed) {
      return CompletableFuture.completedFuture(null);
    }
    return CompletableFuture.supplyAsync(
            () ->
                running.values().stream()
                    .map(link -> link.close().toCompletableFuture())
                    .toArray(CompletableFuture<?>[]::new),
            thread)
        .thenCompose(CompletableFuture::allOf);
  }
}
