package dev.ritsem.broker.log.digest;

import dev.ritsem.base.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * The hash of the latest record of each key, in bounded memory. It holds only the keys whose own
 * hashes lie in a range, and narrows the range when there are too many. The caller passes the
 * records again for the next range.
 *
 * <p>Open addressing, at most half full. Not thread-safe.
 */
final class LatestRecords {
  /** In place of a record's hash: the key has no value. */
  static final long DELETED = 0;

  /** The hash of no key. */
  private static final long FREE = -1;

  private static final int SLOTS_MIN = 16;

  private final int keysMax;
  private final MessageDigest sha256 = Sha256.newDigest();

  private final byte[] salt;

  private long[] keys = freeSlots(SLOTS_MIN);
  private long[] records = new long[SLOTS_MIN];
  private int size;
  private KeyHashRange range;

  LatestRecords(KeyHashRange range, int keysMax) {
    this.range = range;
    this.keysMax = keysMax;
    this.salt = ByteBuffer.allocate(Long.BYTES).putLong(range.salt()).array();
  }

  /** Replaces the record of a key, if the key is in the current range. */
  void put(ByteBuffer key, long recordHash) {
    sha256.update(salt);
    sha256.update(key.duplicate());
    insert(ByteBuffer.wrap(sha256.digest()).getLong() >>> 2, recordHash);
    while (size > keysMax) {
      range = range.endingAt(range.from() + (range.to() - range.from() + 1) / 2);
      rebuild(keys.length);
    }
    if (size > keys.length / 2) {
      rebuild(2 * keys.length);
    }
  }

  private void insert(long keyHash, long recordHash) {
    if (!range.contains(keyHash)) {
      return;
    }
    int mask = keys.length - 1;
    int slot = (int) keyHash & mask;

    while (keys[slot] != FREE && keys[slot] != keyHash) {
      slot = (slot + 1) & mask;
    }
    size += keys[slot] == FREE ? 1 : 0;
    keys[slot] = keyHash;
    records[slot] = recordHash;
  }

  private void rebuild(int slots) {
    long[] oldKeys = keys;
    long[] oldRecords = records;
    keys = freeSlots(slots);
    records = new long[slots];
    size = 0;
    for (int slot = 0; slot < oldKeys.length; slot++) {
      insert(oldKeys[slot], oldRecords[slot]);
    }
  }

  /** The sum of a hash of each key in the current range that has a value. */
  long sum() {
    long sum = 0;
    for (int slot = 0; slot < keys.length; slot++) {
      sum += records[slot] == DELETED ? 0 : DigestCalculation.mix(keys[slot] + records[slot]);
    }
    return sum;
  }

  /** The keys that are held: the first part of the initial range. */
  KeyHashRange range() {
    return range;
  }

  private static long[] freeSlots(int count) {
    long[] slots = new long[count];
    Arrays.fill(slots, FREE);
    return slots;
  }
}
