package dev.ritsem.client.internal.store;

import org.apache.kafka.common.KafkaException;

/** A store cannot be read or written. */
public final class StoreException extends KafkaException {
  private static final long serialVersionUID = 1L;

  StoreException(String message, Throwable cause) {
    super(message, cause);
  }
}
