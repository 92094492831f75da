package dev.ritsem.client.internal.connect;

/** A worker of Kafka Connect has rejected a request. */
public final class ConnectRestException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;

  /**
   * @param status of the HTTP response
   */
  ConnectRestException(int status, String message) {
    super(message);
    this.status = status;
  }

  /** Whether the worker needs another password. */
  public boolean isUnauthorized() {
    return status == ConnectRest.UNAUTHORIZED;
  }

  /** Whether there is no such connector or plugin. */
  public boolean isNotFound() {
    return status == ConnectRest.NOT_FOUND;
  }
}
