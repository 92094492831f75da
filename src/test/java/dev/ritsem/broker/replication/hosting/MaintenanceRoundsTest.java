package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.broker.replication.role.Leaders;
import dev.ritsem.testing.ManualClock;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class MaintenanceRoundsTest {
  private static final int PARTITIONS = 100;
  private static final List<BrokerId> SELF = List.of(ReplicationTestNode.SELF);
  private static final Path HOME = Path.of("/node");
  private static final Settings SETTINGS =
      Settings.of(
          Stream.concat(LogSettings.all().stream(), ReplicationSettings.all().stream()).toList(),
          Map.of(
              LogSettings.RETENTION_CHECK_INTERVAL_MS.name(), new Settings.Given("50", "a test")));

  /** The logs of a topic with such a name never become idle. */
  private static final ClusterImage IMAGE =
      Leaders.cluster(ReplicationTestNode.CLUSTER_ID, ReplicationTestNode.SELF)
          .apply(
              new TopicCreated(
                  new TopicImage(
                      "__topic",
                      new TopicId(1, 1),
                      Collections.nCopies(PARTITIONS, PartitionRegistration.initial(SELF, SELF)),
                      Map.of("segment.ms", "1000"))));

  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private volatile Runnable onRoll = () -> {};

  @Test
  void otherWorkWaitsForOneRollAtMostWhenAllLogsAreDue() throws Exception {
    try (ReplicationTestNode node =
        ReplicationTestNode.withSettings(
            SETTINGS, IMAGE, watchedDisk(), HOME, List.of(HOME.resolve("data")), clock)) {
      node.awaitReady();
      for (int partition = 0; partition < PARTITIONS; partition++) {
        CompletableFuture<AppendResult> result = new CompletableFuture<>();
        node.leader("__topic", partition).append(Batches.leaderOnly("a"), result::complete);
        result.get();
      }
      Executor loop = node.system().dispatchers().lookup(ActorDispatchers.eventLoop(0));
      Thread thread = CompletableFuture.supplyAsync(Thread::currentThread, loop).get();
      AtomicInteger rolls = new AtomicInteger();
      Queue<Integer> waitedFor = new ConcurrentLinkedQueue<>();
      CountDownLatch unfinished = new CountDownLatch(PARTITIONS / 2);
      onRoll =
          () -> {
            if (Thread.currentThread().equals(thread)) {
              int before = rolls.incrementAndGet();
              loop.execute(() -> {
                waitedFor.add(rolls.get() - before);
                unfinished.countDown();
              });
            }
          };

      clock.advanceMs(2_000);

      unfinished.await();
      assertThat(Collections.max(waitedFor)).isLessThanOrEqualTo(1);
    }
  }

  /** A roll renames one producer snapshot. */
  private Disk watchedDisk() {
    Disk disk = new SimulatedDisk();
    return (Disk)
        Proxy.newProxyInstance(
            Disk.class.getClassLoader(),
            new Class<?>[] {Disk.class},
            (self, method, arguments) -> {
              if (method.getName().equals("rename")
                  && arguments[1].toString().endsWith(".snapshot")) {
                onRoll.run();
              }
              try {
                return method.invoke(disk, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
