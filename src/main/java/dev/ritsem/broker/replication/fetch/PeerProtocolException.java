package dev.ritsem.broker.replication.fetch;

/**
 * The other side sent what the protocol does not allow. The connection is closed. It carries no
 * stack trace, because an unauthenticated client decides how often it is thrown.
 */
public final class PeerProtocolException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  PeerProtocolException(String message) {
    super(message, null, false, false);
  }
}
