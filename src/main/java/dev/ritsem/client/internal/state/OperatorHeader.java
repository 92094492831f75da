package dev.ritsem.client.internal.state;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * What an operator stores about itself.
 *
 * @param definition the kind of operator and its windows, which give the stored state its meaning
 * @param streamTimeMs never decreases
 * @param firstTimerMs lets scans skip deleted timers; {@link Long#MAX_VALUE} without timers
 * @param records the number of records processed
 */
record OperatorHeader(
    String definition,
    long streamTimeMs,
    long firstTimerMs,
    long records,
    KeyPlacement.Evidence placement) {
  static OperatorHeader empty(String definition) {
    return new OperatorHeader(
        definition, Long.MIN_VALUE, StateTimers.NEVER, 0, KeyPlacement.Evidence.NONE);
  }

  static OperatorHeader read(byte[] stored) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(stored))) {
      return new OperatorHeader(
          in.readUTF(),
          in.readLong(),
          in.readLong(),
          in.readLong(),
          KeyPlacement.Evidence.read(in));
    } catch (IOException e) {
      throw new ApplicationDefect("The header of an operator in the changelog is malformed", e);
    }
  }

  byte[] toBytes() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeUTF(definition);
      out.writeLong(streamTimeMs);
      out.writeLong(firstTimerMs);
      out.writeLong(records);
      placement.write(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }
}
