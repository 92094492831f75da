package dev.ritsem.log;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What readers have found out about the file of a segment. Thread-safe. */
final class SegmentHealth {
  private volatile List<Damage> damage = List.of();
  private volatile boolean suspect;
  private volatile boolean sealed;
  private volatile boolean removed;
  private volatile boolean lacksSnapshot;
  private volatile boolean hasDoubtfulOffsets;
  private volatile Runnable listener = () -> {};

  /** Sets who is told about each suspicion and each change of the damage, on any thread. */
  void reportTo(Runnable changed) {
    listener = changed;
  }

  /** The known damage, in order. */
  List<Damage> damage() {
    return damage;
  }

  /** The first damage that concerns a reader at an offset; null if there is none. */
  @Nullable Damage damageFrom(long offset) {
    List<Damage> known = damage;
    for (int i = 0; i < known.size(); i++) {
      if (known.get(i).offsets().to() > offset) {
        return known.get(i);
      }
    }
    return null;
  }

  /** A reader has met bytes that cannot be right. The segment must be verified to locate them. */
  void suspect() {
    if (!suspect) {
      suspect = true;
      listener.run();
    }
  }

  boolean isSuspect() {
    return suspect;
  }

  /** Sets the result of verifying the whole segment. */
  void verified(List<Damage> found) {
    boolean changes = suspect || !found.equals(damage);
    damage = List.copyOf(found);
    suspect = false;
    if (changes) {
      listener.run();
    }
  }

  /** Some header is damaged, so any batch between two gaps may have a wrong offset. */
  void doubtOffsets() {
    hasDoubtfulOffsets = true;
  }

  /** Whether offsets are in doubt, and a repair is due that settles them. */
  boolean hasDoubtfulOffsets(long logStartOffset) {
    return hasDoubtfulOffsets && damageFrom(logStartOffset) != null;
  }

  /** The segment is the first one, and no file has the state of the producers before it. */
  void lostSnapshot() {
    if (!lacksSnapshot) {
      lacksSnapshot = true;
      listener.run();
    }
  }

  boolean lacksSnapshot() {
    return lacksSnapshot;
  }

  /** The segment gets no more batches, so its size and checksum are final. */
  void seal() {
    sealed = true;
  }

  boolean isSealed() {
    return sealed;
  }

  /** The log has given the segment up, so a missing file is no damage. */
  void removed() {
    removed = true;
  }

  boolean isRemoved() {
    return removed;
  }
}
