package dev.ritsem.log.digest;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The hash of the latest record of each key, in bounded memory. It holds only the keys whose own
 * hashes lie in a range, and narrows the range when there are too many. The caller passes the
 * records again for the next range.
 *
 * <p>Open addressing, at most half full. Double hashing keeps a producer from choosing keys that
 * form one long chain. Not thread-safe.
 */
final class LatestRecords {
  /** In place of a record's hash: the key has no value. */
  static final long DELETED = 0;

  /** The hash of no key. */
  private static final long FREE = 0;

  private static final long KEY_HASH_END = (1L << 62) + 1;
  private static final int SLOTS_MIN = 16;

  private final int keysMax;
  private final MessageDigest sha256 = sha256();

  private long[] keys = new long[SLOTS_MIN];
  private long[] records = new long[SLOTS_MIN];
  private int size;

  // The hashes of the keys that are held: from the first up to, but not including, the second.
  private long from = FREE + 1;
  private long to = KEY_HASH_END;

  LatestRecords(int keysMax) {
    this.keysMax = keysMax;
  }

  /** Replaces the record of a key, if the key is in the current range. */
  void put(ByteBuffer key, long recordHash) {
    sha256.update(key.duplicate());
    put((ByteBuffer.wrap(sha256.digest()).getLong() >>> 2) + 1, recordHash);
  }

  /** As above, for the hash of a key. */
  void put(long keyHash, long recordHash) {
    insert(keyHash, recordHash);
    while (size > keysMax) {
      to = from + (to - from + 1) / 2;
      rebuild(keys.length);
    }
    if (size > keys.length / 2) {
      rebuild(2 * keys.length);
    }
  }

  private void insert(long keyHash, long recordHash) {
    if (keyHash < from || keyHash >= to) {
      return;
    }
    int mask = keys.length - 1;
    int slot = (int) keyHash & mask;
    int step = (int) (keyHash >>> Integer.numberOfTrailingZeros(keys.length)) | 1;
    while (keys[slot] != FREE && keys[slot] != keyHash) {
      slot = (slot + step) & mask;
    }
    size += keys[slot] == FREE ? 1 : 0;
    keys[slot] = keyHash;
    records[slot] = recordHash;
  }

  private void rebuild(int slots) {
    long[] oldKeys = keys;
    long[] oldRecords = records;
    keys = new long[slots];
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

  /** How many ranges remain, with the current one, if they are as wide as that. */
  long rangesLeft() {
    return (KEY_HASH_END - from - 1) / Math.max(1, to - from) + 1;
  }

  boolean isFirstPass() {
    return from == FREE + 1;
  }

  /** Forgets all keys and continues with the next range; false if this one was the last. */
  boolean moveToNextKeys() {
    long remaining = KEY_HASH_END - to;
    long width = Math.min(to - from, remaining);
    from = to;
    // The range widens again after a cluster of hashes.
    to = from + (size > keysMax / 4 ? width : Math.min(2 * width, remaining));
    rebuild(SLOTS_MIN);
    return from < to;
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }
}
