package dev.ritsem.wire.schema;

/** A text is no valid schema. The message says why, for the person who wrote the schema. */
public final class InvalidSchemaException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Parts of schemas stand in messages, and can be long. */
  private static final int LENGTH_MAX = 1_000;

  InvalidSchemaException(String message) {
    super(shortened(message));
  }

  InvalidSchemaException(String message, Throwable cause) {
    super(shortened(message), cause);
  }

  private static String shortened(String message) {
    return message.length() > LENGTH_MAX ? message.substring(0, LENGTH_MAX) + "…" : message;
  }
}
