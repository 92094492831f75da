package dev.ritsem.node.internal.cluster;

import akka.actor.typed.ActorSystem;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImageArrivals;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.node.internal.StartObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The wait of a member of the cluster for the controller's first image, which has the cluster id.
 * The cluster forms before its controller starts, so this wait is reported separately.
 */
final class FirstImage {
  private static final Logger logger = LoggerFactory.getLogger("Cluster");

  private static final Duration FIRST_REPORT_DELAY = Duration.ofSeconds(2);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

  private final ActorSystem<?> system;
  private final ImageArrivals arrivals;
  private final Supplier<List<BrokerId>> missingVoters;
  private final LogDirectories directories;
  private final StartObserver observer;

  FirstImage(
      ActorSystem<?> system,
      ImagePublisher images,
      Supplier<List<BrokerId>> missingVoters,
      LogDirectories directories,
      StartObserver observer) {
    this.system = system;
    this.arrivals = new ImageArrivals(images);
    this.missingVoters = missingVoters;
    this.directories = directories;
    this.observer = observer;
  }

  /** Completes with the cluster id. */
  CompletionStage<String> arrival() {
    CompletableFuture<ClusterImage> first = arrivals.reached(1).toCompletableFuture();
    report(first, FIRST_REPORT_DELAY);
    return first.thenApply(
        image -> {
          observer.waitingFor(List.of());
          return image.clusterId();
        });
  }

  private void report(CompletableFuture<ClusterImage> first, Duration delay) {
    system
        .scheduler()
        .scheduleOnce(
            delay,
            () -> {
              if (!first.isDone()) {
                report();
                report(first, REPORT_INTERVAL);
              }
            },
            system.executionContext());
  }

  private void report() {
    List<BrokerId> missing = missingVoters.get();
    if (missing.isEmpty()) {
      logger.info("Joined the cluster; waiting for its controller");
    } else {
      logger.info(
          "Waiting for {}: {}",
          MissingNodes.named(missing),
          directories.clusterId().isEmpty()
              ? "the first start of a cluster requires all voters"
              : "the controller needs a majority of the voters");
      observer.waitingFor(missing);
    }
  }
}
