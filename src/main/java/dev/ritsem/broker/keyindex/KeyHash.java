package dev.ritsem.broker.keyindex;

import dev.ritsem.base.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/** The first 128 bits of a key's SHA-256 hash, which stand for the key in the index. */
public record KeyHash(long high, long low) implements Comparable<KeyHash> {
  private static final ThreadLocal<MessageDigest> DIGESTS =
      ThreadLocal.withInitial(Sha256::newDigest);

  /** Leaves the buffer's position unchanged. */
  public static KeyHash of(ByteBuffer key) {
    MessageDigest digest = DIGESTS.get();
    digest.update(key.duplicate());
    ByteBuffer hash = ByteBuffer.wrap(digest.digest());
    return new KeyHash(hash.getLong(), hash.getLong());
  }

  /** Stands for the key's erasure markers, which are next to its records in the index. */
  KeyHash markers() {
    return new KeyHash(high, ~low);
  }

  @Override
  public int compareTo(KeyHash other) {
    return high != other.high ? Long.compare(high, other.high) : Long.compare(low, other.low);
  }
}
