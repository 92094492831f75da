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
import java.util.Optional;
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

  /** An empty node cannot tell a lost quorum from a slow election, except by the time it takes. */
  private static final int REPORTS_PER_ELECTION = 2;

  private final ActorSystem<?> system;
  private final ImageArrivals arrivals;
  private final Supplier<List<BrokerId>> missingVoters;
  private final Supplier<Optional<String>> lostQuorum;
  private final LogDirectories directories;
  private final StartObserver observer;

  FirstImage(
      ActorSystem<?> system,
      ImagePublisher images,
      Supplier<List<BrokerId>> missingVoters,
      Supplier<Optional<String>> lostQuorum,
      LogDirectories directories,
      StartObserver observer) {
    this.system = system;
    this.arrivals = new ImageArrivals(images);
    this.missingVoters = missingVoters;
    this.lostQuorum = lostQuorum;
    this.directories = directories;
    this.observer = observer;
  }

  /** Completes with the cluster id. */
  CompletionStage<String> arrival() {
    CompletableFuture<ClusterImage> first = arrivals.reached(1).toCompletableFuture();
    report(first, 0);
    return first.thenApply(image -> {
      observer.waitingFor(List.of());
      return image.clusterId();
    });
  }

  private void report(CompletableFuture<ClusterImage> first, int earlierReports) {
    system
        .scheduler()
        .scheduleOnce(
            earlierReports == 0 ? FIRST_REPORT_DELAY : REPORT_INTERVAL,
            () -> {
              if (!first.isDone()) {
                report(earlierReports);
                report(first, earlierReports + 1);
              }
            },
            system.executionContext());
  }

  private void report(int earlierReports) {
    List<BrokerId> missing = missingVoters.get();
    if (missing.isEmpty()) {
      logger.info("Joined the cluster; waiting for its controller");
      Optional<String> reason = lostQuorum.get();
      if (reason.isPresent()
          || (directories.clusterId().isEmpty() && earlierReports >= REPORTS_PER_ELECTION)) {
        observer.waitingForController(reason.orElse(""));
      }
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
