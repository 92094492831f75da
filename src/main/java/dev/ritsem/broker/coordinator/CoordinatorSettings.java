package dev.ritsem.broker.coordinator;

import dev.ritsem.wire.record.Compression;

/**
 * Settings of the coordinators of one kind.
 *
 * @param topic stores the entities
 * @param codec compression of the records
 * @param loadBufferBytes bytes that are read at a time while a partition is loaded
 * @param appendTimeoutMs how long an append may wait for the replicas
 */
public record CoordinatorSettings(
    CoordinatorTopic topic, Compression codec, int loadBufferBytes, int appendTimeoutMs) {
  public CoordinatorSettings {
    if (loadBufferBytes < 1 || appendTimeoutMs < 1) {
      throw new IllegalArgumentException(
          "invalid load buffer size (%s bytes) or append timeout (%s ms)"
              .formatted(loadBufferBytes, appendTimeoutMs));
    }
  }
}
