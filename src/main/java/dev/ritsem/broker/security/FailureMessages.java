package dev.ritsem.broker.security;

import java.util.LinkedHashSet;
import java.util.Set;

/** Puts the messages of a failure and its causes into one sentence. */
final class FailureMessages {
  private FailureMessages() {}

  static String explain(Throwable failure) {
    Set<String> messages = new LinkedHashSet<>();
    for (Throwable next = failure; next != null; next = next.getCause()) {
      String message = next.getMessage();
      // An exception made from nothing but its cause repeats the cause's text.
      if (message != null && !message.equals(String.valueOf(next.getCause()))) {
        messages.add(message);
      }
    }
    return messages.isEmpty() ? failure.toString() : String.join(": ", messages);
  }
}
