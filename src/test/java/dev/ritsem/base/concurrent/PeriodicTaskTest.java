package dev.ritsem.base.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PeriodicTaskTest {
  @Test
  void aTaskIsRepeatedAfterAnExceptionAndAfterAnError() throws InterruptedException {
    CountDownLatch runs = new CountDownLatch(3);
    Runnable task =
        () -> {
          runs.countDown();
          if (runs.getCount() == 2) {
            throw new IllegalStateException("as tested");
          } else if (runs.getCount() == 1) {
            throw new StackOverflowError("as tested");
          }
        };
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    try {
      ScheduledFuture<?> repeated =
          timer.scheduleWithFixedDelay(PeriodicTask.of("count", task), 0, 1, TimeUnit.MILLISECONDS);

      assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
      assertThat(repeated.isDone()).isFalse();
    } finally {
      timer.shutdownNow();
    }
  }
}
