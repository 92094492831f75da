package dev.ritsem.node.internal.feature;

import akka.Done;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.broker.server.delivery.DelayedDelivery;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Delayed delivery of records, for topics that enable it. */
public final class DeliveryFeature implements Feature {
  /** Each decompresses some megabytes at a time, and the pool has other work. */
  private static final int READERS = 2;

  private final GroupFeature groups;

  /**
   * @param groups keep the state of the delivery
   */
  public DeliveryFeature(GroupFeature groups) {
    this.groups = groups;
  }

  @Override
  public void startServed(NodeContext node) {
    DelayedDelivery delivery =
        new DelayedDelivery(
            node.replicas(),
            node.images(),
            node.cluster().brokers(),
            groups.started().locator(),
            node.memory(),
            node.clock(),
            (delayMs, task) -> schedule(node, delayMs, task),
            FairExecutor.cheapFirst(node.blockingReads(), READERS, node.clock()::threadCpuNanos));
    node.shutdown()
        .onUnbind(
            "delayed delivery",
            () -> {
              delivery.close();
              return CompletableFuture.completedFuture(Done.getInstance());
            });
    delivery.start();
  }

  private static void schedule(NodeContext node, long delayMs, Runnable task) {
    var _ =
        node.system()
            .scheduler()
            .scheduleOnce(
                Duration.ofMillis(delayMs),
                () -> node.blockingIo().execute(task),
                node.system().executionContext());
  }
}
