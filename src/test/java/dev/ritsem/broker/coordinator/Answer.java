package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A reply that a test looks at afterwards. A second answer to one request is a fault.
 *
 * @param <R> the response
 */
public final class Answer<R> implements ResponseCallback<R> {
  private @Nullable R response;
  private @Nullable ErrorCode refusal;
  private @Nullable String message;

  @Override
  public void send(R sent) {
    requireOpen();
    response = sent;
  }

  @Override
  public void refuse(ErrorCode error, @Nullable String why) {
    requireOpen();
    refusal = error;
    message = why;
  }

  /** Whether there was no answer yet. */
  public boolean isOpen() {
    return response == null && refusal == null;
  }

  /** The response. */
  public R response() {
    return Objects.requireNonNull(
        response, () -> refusal == null ? "no answer yet" : "refused with " + refusal);
  }

  /** The error, or null. */
  public @Nullable ErrorCode refusal() {
    return refusal;
  }

  public @Nullable String message() {
    return message;
  }

  private void requireOpen() {
    if (!isOpen()) {
      throw new AssertionError("answered twice: first " + response + " " + refusal);
    }
  }
}
