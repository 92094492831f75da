package dev.ritsem.node.internal.takeover;

/** A node cannot be given to Apache Kafka yet. The message is for the operator. */
public final class ReleaseRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ReleaseRefusedException(String message) {
    super(message);
  }
}
