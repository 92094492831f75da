package dev.ritsem.broker.replication.journal;

import dev.ritsem.broker.log.disk.BadSectors;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * What the journal has acknowledged: the highest sequence number of each persistence id, and the
 * size of each segment. It is written after the segments are flushed and before a write is
 * answered. So recovery can tell damage from an interrupted write, and knows whose events are lost.
 *
 * <p>The file consists of slots that are overwritten in place. No slot spans two sectors, so a
 * crash leaves its old or its new value. A slot of zeros is free.
 *
 * <pre>
 *  CRC-32C of the rest (4 bytes), value (8 bytes), length of the key (1 byte), key, zeros
 * </pre>
 *
 * <p>Not thread-safe.
 */
final class JournalCheckpoint {
  private static final int SLOT_BYTES = 64;
  private static final int KEY_AT = Integer.BYTES + Long.BYTES + 1;
  private static final ByteBuffer FREE = ByteBuffer.allocate(SLOT_BYTES).asReadOnlyBuffer();

  /** The longest persistence id, in UTF-8. */
  static final int KEY_BYTES_MAX = SLOT_BYTES - KEY_AT;

  private final Disk disk;
  private final Path path;
  private final DiskFile file;

  /** Appends make a segment longer than its copy, but this file keeps its size. */
  private Optional<Object> identity = Optional.empty();

  private final Map<String, Slot> slots = new HashMap<>();
  private final BitSet used = new BitSet();

  /** The contents of the slots that have changed since the last force, by number. */
  private final Map<Integer, ByteBuffer> changed = new TreeMap<>();

  private int damagedSlots;

  private record Slot(int number, long value) {}

  private JournalCheckpoint(Disk disk, Path path) throws IOException {
    this.disk = disk;
    this.path = path;
    this.file = disk.open(path);
  }

  /** Opens the file, or creates it. The next force clears the damaged slots. */
  static JournalCheckpoint open(Disk disk, Path path) throws IOException {
    JournalCheckpoint checkpoint = new JournalCheckpoint(disk, path);
    try {
      checkpoint.identity = disk.identityOf(path);
      ByteBuffer bytes = BadSectors.readAll(checkpoint.file);
      for (int number = 0; number < bytes.limit() / SLOT_BYTES; number++) {
        checkpoint.load(number, bytes.slice(number * SLOT_BYTES, SLOT_BYTES));
      }
    } catch (IOException e) {
      checkpoint.close();
      throw e;
    }
    return checkpoint;
  }

  private void load(int number, ByteBuffer slot) {
    if (slot.equals(FREE)) {
      return;
    }
    long value = slot.getLong(Integer.BYTES);
    int keyBytes = Math.min(Byte.toUnsignedInt(slot.get(KEY_AT - 1)), KEY_BYTES_MAX);
    String key = StandardCharsets.UTF_8.decode(slot.slice(KEY_AT, keyBytes)).toString();
    boolean isIntact = slot.getInt(0) == checksum(slot);
    if (isIntact && !slots.containsKey(key)) {
      slots.put(key, new Slot(number, value));
      used.set(number);
      return;
    }
    damagedSlots++;
    changed.put(number, FREE);
    if (isIntact) {
      // A misdirected write has left two slots with this key.
      raise(key, value);
    }
  }

  Path path() {
    return path;
  }

  int keyCount() {
    return slots.size();
  }

  boolean wasDamaged() {
    return damagedSlots > 0;
  }

  /** The values by persistence id or file name, including those that are not forced yet. */
  Map<String, Long> values() {
    Map<String, Long> values = new TreeMap<>();
    slots.forEach((key, slot) -> values.put(key, slot.value()));
    return values;
  }

  /** Sets a value unless the key has a higher one. */
  void raise(String key, long value) {
    Slot old = slots.get(key);
    if (old == null || old.value() < value) {
      set(key, value);
    }
  }

  void set(String key, long value) {
    Slot old = slots.get(key);
    int number = old == null ? used.nextClearBit(0) : old.number();
    byte[] keyBytes = key.getBytes(StandardCharsets.UTF_8);
    ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
    slot.putInt(0).putLong(value).put((byte) keyBytes.length).put(keyBytes).clear();
    changed.put(number, slot.putInt(0, checksum(slot)));
    slots.put(key, new Slot(number, value));
    used.set(number);
  }

  void remove(String key) {
    Slot old = slots.remove(key);
    if (old != null) {
      changed.put(old.number(), FREE);
      used.clear(old.number());
    }
  }

  /** Makes the changes durable. If it fails, the next call writes them again. */
  void force() throws IOException {
    if (changed.isEmpty()) {
      return;
    }
    for (Map.Entry<Integer, ByteBuffer> slot : changed.entrySet()) {
      file.write(slot.getValue().duplicate(), (long) slot.getKey() * SLOT_BYTES);
    }
    file.force();
    changed.clear();
  }

  /** False if the file was removed or replaced since it was opened. */
  boolean isInPlace() throws IOException {
    return disk.sizeOf(path) == file.size() && disk.identityOf(path).equals(identity);
  }

  void close() throws IOException {
    file.close();
  }

  private static int checksum(ByteBuffer slot) {
    CRC32C crc = new CRC32C();
    crc.update(slot.slice(Integer.BYTES, SLOT_BYTES - Integer.BYTES));
    return (int) crc.getValue();
  }
}
