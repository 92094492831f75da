package dev.ritsem.tool.plan;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InterruptException;

/** Waits for responses of the admin client, which has a time limit itself. */
final class AdminAnswers {
  private AdminAnswers() {}

  /**
   * Waits for a response.
   *
   * @throws RuntimeException what the request has failed with
   */
  static <T> T get(CompletionStage<T> response) {
    try {
      return response.toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }

  /**
   * Waits for something that is read.
   *
   * @param what it is, for the error of a user who may not see it
   * @param needed what that user needs
   */
  static <T> T read(String what, String needed, CompletionStage<T> response) {
    try {
      return get(response);
    } catch (AuthorizationException e) {
      throw new ClusterAuthorizationException(
          "cannot read %s: you need the permission %s".formatted(what, needed), e);
    }
  }
}
