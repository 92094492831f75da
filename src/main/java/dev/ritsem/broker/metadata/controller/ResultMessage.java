package dev.ritsem.broker.metadata.controller;

import org.jspecify.annotations.Nullable;

/** The message of an error in one of a request's results, which may quote a long value. */
public final class ResultMessage {
  private static final int LENGTH_MAX = 1_000;
  private static final String GAP = "...";

  private ResultMessage() {}

  /** Leaves out the middle of a long message: the key and the rule often follow the value. */
  public static @Nullable String brief(@Nullable String message) {
    if (message == null || message.length() <= LENGTH_MAX) {
      return message;
    }
    int kept = (LENGTH_MAX - GAP.length()) / 2;
    int from = kept;
    int to = message.length() - kept;
    // Half of a character could not be sent to another node.
    if (Character.isLowSurrogate(message.charAt(from))) {
      from--;
    }
    if (Character.isLowSurrogate(message.charAt(to))) {
      to++;
    }
    return message.substring(0, from) + GAP + message.substring(to);
  }
}
