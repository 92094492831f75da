package dev.ritsem.broker.metadata.kraft;

/** Kafka's metadata are damaged, or written by a version that is not known. */
public final class KraftFormatException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  KraftFormatException(String message) {
    super(message);
  }

  KraftFormatException(String message, Throwable cause) {
    super(message, cause);
  }
}
