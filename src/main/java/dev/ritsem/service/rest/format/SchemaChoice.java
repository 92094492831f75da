package dev.ritsem.service.rest.format;

import dev.ritsem.wire.schema.SchemaType;
import org.jspecify.annotations.Nullable;

/**
 * How a request names the schema of a key or value. Without a text, id or version, it is the latest
 * one of the subject.
 *
 * @param type null for any
 * @param subject null if the strategy names it
 * @param text of a schema that is registered unless the subject has it
 */
public record SchemaChoice(
    @Nullable SchemaType type,
    @Nullable String subject,
    Strategy strategy,
    @Nullable Integer id,
    @Nullable Integer version,
    @Nullable String text) {
  /** The subject name strategies of Confluent's serializers. */
  public enum Strategy {
    TOPIC_NAME,
    RECORD_NAME,
    TOPIC_RECORD_NAME
  }

  /** A schema in the subject of the topic, as REST Proxy v2 names it; null if there is none. */
  public static @Nullable SchemaChoice of(
      SchemaType type, @Nullable Integer id, @Nullable String text) {
    return id == null && text == null
        ? null
        : new SchemaChoice(type, null, Strategy.TOPIC_NAME, id, null, id == null ? text : null);
  }
}
