package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.Effect;
import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Work that finds no memory in its first two steps. */
class LogWorkerTest {
  private final CompletableFuture<Boolean> done = new CompletableFuture<>();
  private int steps;
  private boolean abandoned;

  private final LogWork work =
      new LogWork() {
        @Override
        public Step step() {
          return ++steps <= 2 ? new Later() : End.DONE;
        }

        @Override
        public void abandon() {
          abandoned = true;
        }
      };

  private final ReplicaHandle partition =
      new ReplicaHandle(
          new TopicIdPartition(new TopicId(7, 7), "topic", 0),
          LogConfig.of(Map.of(), Settings.defaults()),
          new TestHome(null),
          LeadershipLease.ALWAYS,
          BrokerTopicMetrics.ofAllTopics());

  private final BehaviorTestKit<LogWorker.Command> worker =
      BehaviorTestKit.create(
          LogWorker.create(
              new LogWorker.Parts(partition, Runnable::run, bytes -> 0, done),
              CompletableFuture.completedFuture(Optional.of(work))));

  @Test
  void itPausesBeforeEachNewAttemptAlsoWithoutAThrottle() {
    for (int attempt = 1; attempt <= 2; attempt++) {
      runAll();
      assertThat(steps).isEqualTo(attempt);
      assertThat(done).isNotDone();
      Effect.TimerScheduled<?> pause = onlyTimer();
      assertThat(pause.duration()).isEqualTo(Duration.ofMillis(100));
      worker.run((LogWorker.Command) pause.msg());
    }
    runAll();

    assertThat(done).isCompletedWithValue(true);
    assertThat(abandoned).isFalse();
  }

  @Test
  void itCanBeCancelledDuringThePause() {
    runAll();

    worker.run(new LogWorker.Cancel());
    runAll();

    assertThat(done).isCompletedWithValue(false);
    assertThat(abandoned).isTrue();
    assertThat(steps).isEqualTo(1);
  }

  private void runAll() {
    while (worker.selfInbox().hasMessages()) {
      worker.runOne();
    }
  }

  private Effect.TimerScheduled<?> onlyTimer() {
    List<Effect> timers =
        worker.getAllEffects().stream().filter(Effect.TimerScheduled.class::isInstance).toList();
    assertThat(timers).hasSize(1);
    return (Effect.TimerScheduled<?>) timers.get(0);
  }
}
