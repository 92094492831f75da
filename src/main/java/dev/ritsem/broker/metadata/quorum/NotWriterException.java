package dev.ritsem.broker.metadata.quorum;

/**
 * The failure of an operation on a node that is not, or no longer, the writer of the journal, or
 * that received too few responses from voters in time. Pending commands may or may not be
 * committed; recovering from the journal tells.
 */
public final class NotWriterException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  NotWriterException(String message) {
    super(message);
  }
}
