package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A reply that a test waits for. What came is given as text: the response, or the error.
 *
 * @param <R> the response
 */
final class AwaitedReply<R> implements ResponseCallback<R> {
  private static final long ANSWER_MAX_S = 60;

  private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
  private volatile boolean isAbandoned;

  void abandon() {
    isAbandoned = true;
  }

  @Override
  public boolean isAbandoned() {
    return isAbandoned;
  }

  @Override
  public void send(R response) {
    answers.add(String.valueOf(response));
  }

  @Override
  public void refuse(ErrorCode error, @Nullable String message) {
    answers.add(error.name());
  }

  /** This reply as a part of a broker's request. */
  ResponseCallback<R> batchedFor(String payer) {
    return new ResponseCallback<>() {
      @Override
      public void send(R response) {
        AwaitedReply.this.send(response);
      }

      @Override
      public void refuse(ErrorCode error, @Nullable String message) {
        AwaitedReply.this.refuse(error, message);
      }

      @Override
      public String account() {
        return payer;
      }

      @Override
      public boolean isUrgent() {
        return true;
      }

      @Override
      public boolean isBatched() {
        return true;
      }
    };
  }

  boolean isOpen() {
    return answers.isEmpty();
  }

  /** Waits for the answer. */
  String await() {
    try {
      String answer = answers.poll(ANSWER_MAX_S, TimeUnit.SECONDS);
      if (answer == null) {
        throw new AssertionError("no answer within " + ANSWER_MAX_S + " s");
      }
      return answer;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }
}
