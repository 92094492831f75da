package dev.ritsem.base.concurrent;

import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** The cause of a failed stage or future, without the exceptions in which the JDK wraps it. */
public final class CompletionCause {
  private CompletionCause() {}

  public static Throwable of(Throwable failure) {
    Throwable cause = ofNullable(failure);
    return cause == null ? failure : cause;
  }

  /** As {@link #of}; null for a stage that has not failed. */
  public static @Nullable Throwable ofNullable(@Nullable Throwable failure) {
    Throwable cause = failure;
    while ((cause instanceof CompletionException || cause instanceof ExecutionException)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  /** Why a stage has failed, for people. */
  public static String messageOf(Throwable failure) {
    Throwable cause = of(failure);
    return Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName());
  }
}
