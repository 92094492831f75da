package dev.ritsem.tool.connect;

/** Libraries are not in the repository, or cannot be downloaded. */
public final class LibraryException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean unknown;

  private LibraryException(String message, boolean unknown, Throwable cause) {
    super(message, cause);
    this.unknown = unknown;
  }

  /** The repository does not have it, or none can. */
  static LibraryException unknown(String message, Throwable cause) {
    return new LibraryException(message, true, cause);
  }

  /** The repository cannot be used. */
  static LibraryException unavailable(String message, Throwable cause) {
    return new LibraryException(message, false, cause);
  }

  /** Whether the name is wrong, and not the repository. */
  public boolean isUnknown() {
    return unknown;
  }
}
