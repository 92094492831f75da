package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.testing.Seeds;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeletedLeadersTest extends TieredPartitionInMemory {
  private final List<Runnable> checks = new ArrayList<>();
  private final List<Runnable> tasks = new ArrayList<>();
  private final ScheduledThreadPoolExecutor byHand =
      new ScheduledThreadPoolExecutor(1) {
        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(
            Runnable check, long first, long delay, TimeUnit unit) {
          checks.add(check);
          return schedule(() -> {}, 0, unit);
        }

        @Override
        public void execute(Runnable task) {
          task.run();
        }
      };

  private static <T> T answering(Class<T> type, Object answer) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> answer));
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove(0).run();
    }
  }

  @Test
  void aDeletedLeaderIsReleasedBeforeItsSegmentsAreDeleted(@TempDir Path directory)
      throws Exception {
    Log log = fill(directory);
    work(lead(log, 1));
    LeaderOfLog leader = new LeaderOfLog(log);
    List<LeaderOfLog> replicas = new ArrayList<>(List.of(leader));
    TieredStorage storage =
        TieredStorageOnExecutors.of(
            new TieredStorage.Parts(
                new BrokerId(1),
                answering(Replicas.class, replicas),
                new ImagePublisher(),
                answering(Controller.class, List.of()),
                remote.storage,
                remote.metadata,
                () -> settings,
                ClockAndRandomness.of(clock, Seeds.random(2))),
            byHand,
            tasks::add,
            BlockingWaits.BLOCKING);
    try {
      storage.start();
      checks.forEach(Runnable::run);
      runTasks();
      assertThat(leader.chargedSegments).isPositive();

      replicas.clear();
      checks.forEach(Runnable::run);

      assertThat(leader.chargedSegments).isZero();
      assertThat(remote.stored()).isNotEmpty();
      runTasks();
      assertThat(remote.stored()).isEmpty();
    } finally {
      storage.abort();
      log.abandon();
    }
  }
}
