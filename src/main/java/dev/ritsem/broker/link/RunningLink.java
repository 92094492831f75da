package dev.ritsem.broker.link;

import dev.ritsem.base.concurrent.CoalescedTask;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.link.LinksImage;
import dev.ritsem.broker.metadata.link.LinksImage.Mirrored;
import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.calls.LinksReport;
import dev.ritsem.wire.calls.MirrorComparison;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One link that copies, on one broker. Its tasks run one at a time, so that a slow source delays no
 * other link.
 */
final class RunningLink {
  /** For what announces nothing: the end of a pause, and a replica that has begun to lead. */
  private static final long TICK_MS = 200;

  private final LinkDefinition definition;
  private final RunningLinks.Parts node;
  private final Executor thread;
  private final MirrorFetcher fetcher;
  private final MirrorVerifier verifier;
  private final CoalescedTask update;
  private @Nullable LinkSync sync;
  private boolean isClosed;

  RunningLink(LinkDefinition definition, RunningLinks.Parts node) {
    this.definition = definition;
    this.node = node;
    this.thread = FairExecutor.inOrder(node.threads(), 1).of(definition.name());
    this.fetcher =
        new MirrorFetcher(
            definition.name(), node, thread, new SourceCluster(node.sources(), definition));
    this.verifier = new MirrorVerifier(node, thread, new SourceCluster(node.sources(), definition));
    this.update = new CoalescedTask(thread, this::followImage);
  }

  LinkDefinition definition() {
    return definition;
  }

  void start() {
    thread.execute(this::tick);
  }

  private void tick() {
    if (!isClosed) {
      node.timers().afterMs(TICK_MS, () -> thread.execute(this::tick));
      fetcher.proceed();
    }
  }

  void imageChanged() {
    update.request();
  }

  private void followImage() {
    if (isClosed) {
      return;
    }
    ClusterImage image = node.images().current();
    fetcher.follow(LinksImage.mirrorsOf(image, definition.name()));
    fetcher.proceed();
    boolean syncs =
        BrokersImage.of(image).active().stream()
            .map(BrokerRegistration::id)
            .min(Comparator.naturalOrder())
            .equals(Optional.of(node.self()));
    if (!syncs) {
      endSync();
    } else if (sync == null) {
      sync = new LinkSync(definition, node, thread, new SourceCluster(node.sources(), definition));
      sync.start();
    }
  }

  private void endSync() {
    if (sync != null) {
      sync.close();
      sync = null;
    }
  }

  /** Adds what this broker does to a report. */
  CompletionStage<LinksReport.Entry> complete(LinksReport.Entry known) {
    return CompletableFuture.supplyAsync(
        () ->
            new LinksReport.Entry(
                known.definition(),
                known.state(),
                known.topics(),
                Stream.concat(known.partitions().stream(), fetcher.progress().stream()).toList(),
                sync == null ? null : sync.report()),
        thread);
  }

  /** Fails with NOT_CONTROLLER unless this broker copies the link's topics. */
  <T> CompletionStage<T> askSync(Function<LinkSync, CompletionStage<T>> request) {
    return CompletableFuture.supplyAsync(
            () ->
                request.apply(Optional.ofNullable(sync).orElseThrow(RunningLinks::notResponsible)),
            thread)
        .thenCompose(result -> result);
  }

  CompletionStage<MirrorComparison> verify(Mirrored one, int partition, long offset) {
    return verifier.step(one, partition, offset);
  }

  CompletionStage<Void> close() {
    return CompletableFuture.runAsync(
        () -> {
          isClosed = true;
          fetcher.close();
          verifier.close();
          endSync();
        },
        thread);
  }
}
