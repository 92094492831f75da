package dev.ritsem.base.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import dev.ritsem.testing.CapturedLog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class CallbacksTest {
  @Test
  void bugsAreLoggedButNotFailuresThatOthersReport() {
    CompletableFuture<Void> failed = CompletableFuture.failedFuture(new IllegalStateException());
    try (CapturedLog log = new CapturedLog(Callbacks.class.getName(), Level.ERROR)) {
      Callbacks.onComplete(failed, (value, failure) -> {});
      Callbacks.onSuccess(
          failed,
          () -> {
            throw new IllegalArgumentException();
          });
      Callbacks.logFailure(CompletableFuture.failedFuture(new RejectedExecutionException()));
      assertThat(log.lines()).isEmpty();

      Callbacks.onComplete(
          failed,
          (value, failure) -> {
            throw new IllegalArgumentException();
          });
      Callbacks.logFailure(failed);
      assertThat(log.lines()).hasSize(2);
    }
  }
}
