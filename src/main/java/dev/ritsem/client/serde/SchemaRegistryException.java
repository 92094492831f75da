package dev.ritsem.client.serde;

import org.apache.kafka.common.KafkaException;

/**
 * A failure to register or fetch a schema: the registry is unavailable, denies access or rejects
 * the schema. The record is not at fault, so this always fails the stream.
 */
public final class SchemaRegistryException extends KafkaException {
  private static final long serialVersionUID = 1L;

  SchemaRegistryException(String message, Throwable cause) {
    super(message, cause);
  }
}
