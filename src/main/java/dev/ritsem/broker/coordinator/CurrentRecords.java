package dev.ritsem.broker.coordinator;

import static dev.ritsem.broker.coordinator.CoordinatorStateMachine.NO_PRODUCER;

import dev.ritsem.base.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the records of a log whose values still count: the last committed one of each key, and the
 * last one in each open transaction. It keeps about 100 bytes for each, however long its key and
 * value are, and nothing for a deleted key. Not thread-safe.
 */
final class CurrentRecords {
  private static final Comparator<KeyVersion> ORDER =
      Comparator.comparingLong(KeyVersion::high)
          .thenComparingLong(KeyVersion::low)
          .thenComparingLong(KeyVersion::producerId);

  private final MessageDigest digest = Sha256.newDigest();
  private final NavigableMap<KeyVersion, Long> offsets = new TreeMap<>(ORDER);

  /** By producer id: the keys of its open transaction. */
  private final Map<Long, Set<KeyVersion>> open = new HashMap<>();

  /** The hash of a key, and the producer in whose open transaction it is, if any. */
  private record KeyVersion(long high, long low, long producerId) {
    KeyVersion of(long producer) {
      return new KeyVersion(high, low, producer);
    }
  }

  /** The next record of the log has a value, or belongs to a transaction. */
  void written(ByteBuffer key, long producerId, long offset) {
    KeyVersion version = hash(key).of(producerId);
    if (offsets.put(version, offset) == null && producerId != NO_PRODUCER) {
      open.computeIfAbsent(producerId, first -> new HashSet<>()).add(version);
    }
  }

  /** The next record is a tombstone, which also deletes the key in open transactions. */
  void deleted(ByteBuffer key) {
    KeyVersion committed = hash(key);
    Map<KeyVersion, Long> versions =
        offsets.subMap(committed, true, committed.of(Long.MAX_VALUE), true);
    for (KeyVersion version : versions.keySet()) {
      Set<KeyVersion> ofTransaction = open.get(version.producerId());
      if (ofTransaction != null) {
        ofTransaction.remove(version);
      }
    }
    versions.clear();
  }

  /** The next record is a marker. Of two committed values, the one that was written later wins. */
  void transactionEnded(long producerId, boolean isCommitted) {
    for (KeyVersion version :
        Objects.requireNonNullElse(open.remove(producerId), Set.<KeyVersion>of())) {
      Long offset = Objects.requireNonNull(offsets.remove(version));
      if (isCommitted) {
        offsets.merge(version.of(NO_PRODUCER), offset, Math::max);
      }
    }
  }

  /** Their offsets, in ascending order. */
  long[] offsets() {
    return offsets.values().stream().mapToLong(Long::longValue).sorted().toArray();
  }

  private KeyVersion hash(ByteBuffer key) {
    digest.update(key.duplicate());
    ByteBuffer hash = ByteBuffer.wrap(digest.digest());
    return new KeyVersion(hash.getLong(), hash.getLong(), NO_PRODUCER);
  }
}
