package dev.ritsem.service.rest.format;

import org.jspecify.annotations.Nullable;

/** A record in the form of REST Proxy v3, where key and value have types. */
public record TypedRecord(RecordToWrite record, Form key, Form value) {
  /**
   * How a key or value was sent.
   *
   * @param type {@code BINARY}, {@code STRING} or {@code JSON}; null with a schema or without data
   * @param schema with which its JSON is still to be encoded
   */
  public record Form(@Nullable String type, @Nullable SchemaChoice schema) {
    static final Form NONE = new Form(null, null);
  }
}
