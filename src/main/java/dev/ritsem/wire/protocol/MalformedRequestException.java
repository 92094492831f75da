package dev.ritsem.wire.protocol;

/**
 * A frame that is no valid request, or requests an API that this node does not advertise. As in
 * Kafka, the connection is closed without a response. Has no stack trace, because clients decide
 * how often it is thrown.
 */
public final class MalformedRequestException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The kind of fault, for metrics. */
  public enum Reason {
    /** The bytes do not follow the schema or go beyond a limit. */
    MALFORMED,
    /** The API key is unknown or not served here. */
    UNKNOWN_API,
    /** The API is served, but not at this version. */
    UNSUPPORTED_VERSION
  }

  private final Reason reason;

  public MalformedRequestException(Reason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
