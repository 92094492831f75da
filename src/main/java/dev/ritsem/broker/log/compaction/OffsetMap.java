package dev.ritsem.broker.log.compaction;

import dev.ritsem.base.Sha256;
import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;

/**
 * The newest offset of each key of a log's dirty part, in memory of a fixed size: a key is known by
 * 128 bits of its SHA-256, so an entry takes {@value #ENTRY_BYTES} bytes however long the key is.
 * Two keys that share these bits would be taken for one; that happens neither by chance nor, with
 * this digest, on purpose.
 *
 * <p>Open addressing with linear probing; entries are never removed. The hash is salted, so that no
 * producer can choose keys whose slots are neighbors. What the map holds and when it is full do not
 * depend on the salt. Not thread-safe.
 */
final class OffsetMap {
  static final int ENTRY_BYTES = 3 * Long.BYTES;
  static final long NO_OFFSET = -1;

  private static final int LONGS_PER_SLOT = 3;
  private static final int SLOTS_MIN = 2;
  private static final int SLOTS_MAX = (Integer.MAX_VALUE - Long.BYTES) / LONGS_PER_SLOT;

  /** Per slot: two halves of the hash, and the offset after the key's newest; 0 is a free slot. */
  private final long[] slots;

  private final int slotCount;
  private final int sizeMax;
  private final byte[] salt;
  private final MessageDigest digest;
  private final byte[] hash;
  private final ByteBuffer hashLongs;
  private int size;
  private long latestOffset = NO_OFFSET;

  private OffsetMap(int slotCount, int sizeMax, long salt) {
    this.slotCount = slotCount;
    this.sizeMax = sizeMax;
    this.slots = new long[slotCount * LONGS_PER_SLOT];
    this.salt = ByteBuffer.allocate(Long.BYTES).putLong(salt).array();
    this.digest = Sha256.newDigest();
    this.hash = new byte[digest.getDigestLength()];
    this.hashLongs = ByteBuffer.wrap(hash);
  }

  /**
   * Creates a map for a number of keys, as far as the memory allows.
   *
   * @param keysMax maximum number of keys
   * @param bytesMax maximum memory; fewer keys use less
   * @param loadFactor maximum share of used slots, from 0 to 1
   * @param salt a number that producers cannot predict
   */
  static OffsetMap forKeys(long keysMax, long bytesMax, double loadFactor, long salt) {
    double wanted = Math.ceil((double) keysMax / Math.max(loadFactor, 0.01)) + 1;
    long allowed = Math.min(SLOTS_MAX, bytesMax / ENTRY_BYTES);
    int slots = (int) Math.max(SLOTS_MIN, Math.min(wanted, (double) allowed));
    // One slot always stays free: it ends the search for a missing key.
    return new OffsetMap(slots, Math.max(1, Math.min(slots - 1, (int) (slots * loadFactor))), salt);
  }

  /**
   * Puts the offset of a key's record; offsets must not decrease.
   *
   * @return false if the map is full; nothing was put
   */
  boolean put(ByteBuffer key, long offset) {
    return put(key, offset, offset);
  }

  /** The same with another value than the offset, for {@link Erasure}. */
  boolean put(ByteBuffer key, long value, long offset) {
    int slot = find(key);
    boolean known = slots[slot + 2] != 0;
    if (!known) {
      if (size == sizeMax) {
        return false;
      }
      slots[slot] = hashLongs.getLong(0);
      slots[slot + 1] = hashLongs.getLong(Long.BYTES);
      size++;
    }
    slots[slot + 2] = value + 1;
    advanceTo(offset);
    return true;
  }

  /** The newest offset of a key, or -1. */
  long get(ByteBuffer key) {
    return slots[find(key) + 2] - 1;
  }

  /** The last offset that was scanned; -1 if none. */
  long latestOffset() {
    return latestOffset;
  }

  /** Sets the last scanned offset. */
  void advanceTo(long offset) {
    latestOffset = Math.max(latestOffset, offset);
  }

  int size() {
    return size;
  }

  /** The capacity in keys. */
  int sizeMax() {
    return sizeMax;
  }

  /** The position of the key's slot, or of a free one if the key is missing. */
  int find(ByteBuffer key) {
    digest.update(salt);
    digest.update(key.duplicate());
    try {
      digest.digest(hash, 0, hash.length);
    } catch (DigestException e) {
      throw new IllegalStateException(e);
    }
    long high = hashLongs.getLong(0);
    long low = hashLongs.getLong(Long.BYTES);
    int slot = (int) Long.remainderUnsigned(high, slotCount);
    while (true) {
      int at = slot * LONGS_PER_SLOT;
      if (slots[at + 2] == 0 || (slots[at] == high && slots[at + 1] == low)) {
        return at;
      }
      slot = slot + 1 == slotCount ? 0 : slot + 1;
    }
  }
}
