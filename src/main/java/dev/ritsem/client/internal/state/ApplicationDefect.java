package dev.ritsem.client.internal.state;

/** A failure that no input record is to blame for, so none is diverted. */
final class ApplicationDefect extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  ApplicationDefect(String message) {
    super(message);
  }

  ApplicationDefect(String message, Throwable cause) {
    super(message, cause);
  }
}
