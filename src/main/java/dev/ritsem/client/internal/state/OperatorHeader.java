package dev.ritsem.client.internal.state;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * What an operator stores about itself.
 *
 * @param definition the kind of operator and its windows, which give the stored state its meaning
 * @param streamTimeMs never decreases; -1 before the first record
 * @param newestMs the highest plausible timestamp of a record; -1 before the first
 * @param quietSinceMs the task's {@linkplain TaskBatch#caughtUpMs caught-up time} at the last such
 *     record
 * @param firstTimerMs lets scans skip deleted timers; {@link Long#MAX_VALUE} without timers
 * @param records the number of records processed
 */
record OperatorHeader(
    String definition,
    long streamTimeMs,
    long newestMs,
    long quietSinceMs,
    long firstTimerMs,
    long records) {
  static OperatorHeader read(byte[] stored) {
    ByteBuffer bytes = ByteBuffer.wrap(stored);
    byte[] definition = new byte[bytes.getInt()];
    bytes.get(definition);
    return new OperatorHeader(
        new String(definition, StandardCharsets.UTF_8),
        bytes.getLong(),
        bytes.getLong(),
        bytes.getLong(),
        bytes.getLong(),
        bytes.getLong());
  }

  byte[] toBytes() {
    byte[] text = definition.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(Integer.BYTES + text.length + 5 * Long.BYTES)
        .putInt(text.length)
        .put(text)
        .putLong(streamTimeMs)
        .putLong(newestMs)
        .putLong(quietSinceMs)
        .putLong(firstTimerMs)
        .putLong(records)
        .array();
  }
}
