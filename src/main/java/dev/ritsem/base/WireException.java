package dev.ritsem.base;

/**
 * The rejection of a request, or of a part of it, with an error code of Kafka's protocol. It is an
 * expected outcome, so it has no stack trace. Clients see its message.
 */
public final class WireException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode error;

  /** A rejection without a message; clients show their own text for the error. */
  public WireException(ErrorCode error) {
    super(null, null, false, false);
    this.error = error;
  }

  public WireException(ErrorCode error, String message) {
    super(message, null, false, false);
    this.error = error;
  }

  public ErrorCode error() {
    return error;
  }

  /** An invalid request. */
  public static WireException invalidRequest(String message) {
    return new WireException(ErrorCode.INVALID_REQUEST, message);
  }
}
