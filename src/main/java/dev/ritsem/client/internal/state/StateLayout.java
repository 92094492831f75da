package dev.ritsem.client.internal.state;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The keys of one operator in the store and the changelog. A key is the operator's name, a type
 * byte that no name contains, and the fields of that type. Numbers are big-endian and not negative,
 * so byte order is time order.
 */
@SuppressWarnings("ByteBufferBackingArray") // Every buffer is allocated here with its exact size.
final class StateLayout {
  private static final byte HEADER = 0;
  private static final byte VALUE = 1;
  private static final byte TIMER = 2;
  private static final byte DEADLINE = 3;

  private final byte[] name;

  StateLayout(String name) {
    this.name = name.getBytes(StandardCharsets.US_ASCII);
  }

  /** The key of the {@link OperatorHeader}. */
  byte[] header() {
    return prefix(HEADER, 0).array();
  }

  byte[] value(StateSlot slot) {
    return slot.write(prefix(VALUE, slot.sizeInBytes())).array();
  }

  /** A key just before all values. */
  byte[] valuesFrom() {
    return prefix(VALUE, 0).array();
  }

  /** A key just after all values. */
  byte[] valuesTo() {
    return prefix(TIMER, 0).array();
  }

  /** The key under which a movable timer keeps its current time. */
  byte[] deadline(StateSlot slot) {
    return slot.write(prefix(DEADLINE, slot.sizeInBytes())).array();
  }

  byte[] timer(long atMs, StateSlot slot) {
    return slot.write(prefix(TIMER, Long.BYTES + slot.sizeInBytes()).putLong(atMs)).array();
  }

  /** A key just before all timers of a time. */
  byte[] timersFrom(long atMs) {
    return prefix(TIMER, Long.BYTES).putLong(atMs).array();
  }

  /** The fields of a key. */
  ByteBuffer fields(byte[] storeKey) {
    return ByteBuffer.wrap(storeKey).position(name.length + 1);
  }

  private ByteBuffer prefix(byte type, int fieldBytes) {
    return ByteBuffer.allocate(name.length + 1 + fieldBytes).put(name).put(type);
  }
}
