package dev.ritsem.broker.server;

import dev.ritsem.broker.security.SaslExchange;
import io.netty.buffer.ByteBuf;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * Who the client of a connection is, and which frames it may send before that is known. Changed on
 * the connection's event loop only, so a frame meets either an unauthenticated client or a client
 * with principal and quotas.
 */
final class ClientAuthentication {
  /** No mechanism needs half as many. */
  static final int FRAMES_MAX = 16;

  /** Null until it is known. Other threads read it to describe the connection. */
  private volatile @Nullable KafkaPrincipal principal;

  /** Null on listeners without SASL. */
  private @Nullable SaslExchange sasl;

  /** The frames since the client was last authenticated. */
  private int pendingFrames;

  void require(SaslExchange exchange) {
    sasl = exchange;
  }

  @Nullable SaslExchange sasl() {
    return sasl;
  }

  /** ANONYMOUS until the client is known. */
  KafkaPrincipal principal() {
    KafkaPrincipal known = principal;
    return known == null ? KafkaPrincipal.ANONYMOUS : known;
  }

  boolean isKnown() {
    return principal != null;
  }

  void completed(KafkaPrincipal client) {
    principal = client;
  }

  /** Whether the client has yet to authenticate, for the first time or again. */
  boolean isPending() {
    return principal == null || (sasl != null && !sasl.isAuthenticated());
  }

  /** Whether the next frame is a message of the SASL mechanism, and no request. */
  boolean expectsRawMessage() {
    return sasl != null && sasl.expectsRawMessage();
  }

  /** Counts a frame. Returns why the connection is closed instead of reading it, or null. */
  @Nullable String admit(ByteBuf holder, int start, int length) {
    pendingFrames = isPending() ? pendingFrames + 1 : 0;
    if (pendingFrames > FRAMES_MAX) {
      return "it sent %s requests without authenticating".formatted(pendingFrames);
    }
    if (sasl == null) {
      return principal == null ? "it sent a request before its principal was established" : null;
    }
    if (sasl.expectsRawMessage()
        || (length >= Short.BYTES && sasl.admits(holder.getShort(start)))) {
      return null;
    }
    return sasl.isAuthenticated()
        ? "its session expired and it did not reauthenticate"
        : "it sent a request without authenticating; SASL is required";
  }
}
