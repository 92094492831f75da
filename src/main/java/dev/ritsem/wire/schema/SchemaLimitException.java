package dev.ritsem.wire.schema;

/** Work with a schema was given up, because it would take too long. The message says which. */
public final class SchemaLimitException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  SchemaLimitException(String message) {
    super(message, null, false, false);
  }
}
