package dev.ritsem.broker.server.handler;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.ClientNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The error in the response to a request or a part of it.
 *
 * @param message null for the default message of the error code
 */
public record Refusal(ErrorCode error, @Nullable String message) {
  private static final Logger log = LoggerFactory.getLogger(Refusal.class);
  private static final int BRIEF_LENGTH_MAX = 500;

  /** Shortens a message that no response could hold. */
  public Refusal {
    message = message == null ? null : ClientNames.shortened(message);
  }

  /**
   * The error for a failure. A failure that is not meant for clients is logged and becomes
   * UNKNOWN_SERVER_ERROR.
   */
  public static Refusal of(Throwable failure) {
    Throwable cause = CompletionCause.of(failure);
    if (cause instanceof WireException refused) {
      return new Refusal(refused.error(), refused.getMessage());
    }
    log.error("A request failed", cause);
    return new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, null);
  }

  /** For one of many parts of a response, whose messages may quote long names of the request. */
  public Refusal brief() {
    return message == null || message.length() <= BRIEF_LENGTH_MAX
        ? this
        : new Refusal(error, message.substring(0, BRIEF_LENGTH_MAX) + "...");
  }

  public short code() {
    return error.code();
  }
}
