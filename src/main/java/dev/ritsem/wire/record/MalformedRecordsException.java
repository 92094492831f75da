package dev.ritsem.wire.record;

/**
 * Invalid bytes in place of records. Used only inside this package: the validator converts it into
 * a {@link BatchRejected}, other readers into a wire error.
 */
final class MalformedRecordsException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  MalformedRecordsException(String message) {
    super(message, null, false, false);
  }
}
