package dev.ritsem.wire.routing;

import org.apache.kafka.common.utils.Utils;

/** The partition of a record with a key, as Kafka's producer chooses it. */
public final class KeyPartitioner {
  private KeyPartitioner() {}

  /** A number from 0 to {@code partitions - 1}, by the key's murmur2 hash. */
  public static int partitionOf(byte[] key, int partitions) {
    return Utils.toPositive(Utils.murmur2(key)) % partitions;
  }
}
