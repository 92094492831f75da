package dev.ritsem.broker.log.segment;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** What readers have found out about the file of a segment. Thread-safe. */
public final class SegmentHealth {
  /**
   * The known damage of the file.
   *
   * @param damage in order
   * @param isSuspect whether there may be more
   */
  public record Findings(List<Damage> damage, boolean isSuspect) {}

  private final AtomicReference<Findings> findings =
      new AtomicReference<>(new Findings(List.of(), false));
  private volatile boolean sealed;
  private volatile boolean removed;
  private volatile boolean lacksSnapshot;
  private volatile boolean hasDoubtfulOffsets;
  private volatile Runnable listener = () -> {};

  /** Sets who is told about each suspicion and each change of the damage, on any thread. */
  void reportTo(Runnable changed) {
    listener = changed;
  }

  public Findings findings() {
    return Objects.requireNonNull(findings.get());
  }

  /** The known damage, in order. */
  public List<Damage> damage() {
    return findings().damage();
  }

  /** The first damage that concerns a reader at an offset; null if there is none. */
  public @Nullable Damage damageFrom(long offset) {
    List<Damage> known = damage();
    for (int i = 0; i < known.size(); i++) {
      if (known.get(i).offsets().to() > offset) {
        return known.get(i);
      }
    }
    return null;
  }

  /** A reader has met bytes that cannot be right. The segment must be verified to locate them. */
  public void suspect() {
    change(known -> new Findings(known.damage(), true));
  }

  public boolean isSuspect() {
    return findings().isSuspect();
  }

  /** Sets the result of verifying the whole segment. */
  public void verified(List<Damage> found) {
    verified(found, findings());
  }

  /**
   * The same for a verification that has taken some time. What others have found meanwhile stays,
   * because it may be in bytes that were read before they went bad.
   */
  public void verified(List<Damage> found, Findings atStart) {
    change(known -> {
      if (known.equals(atStart)) {
        return new Findings(List.copyOf(found), false);
      }
      return known.damage().containsAll(found)
          ? known
          : new Findings(
              found.containsAll(known.damage()) ? List.copyOf(found) : known.damage(), true);
    });
  }

  private void change(UnaryOperator<Findings> change) {
    Findings before = findings.getAndUpdate(change);
    if (!change.apply(before).equals(before)) {
      listener.run();
    }
  }

  /** Some header is damaged, so any batch between two gaps may have a wrong offset. */
  public void doubtOffsets() {
    hasDoubtfulOffsets = true;
  }

  /** Whether offsets are in doubt, and a repair is due that settles them. */
  public boolean hasDoubtfulOffsets(long logStartOffset) {
    return hasDoubtfulOffsets && damageFrom(logStartOffset) != null;
  }

  /** The segment is the first one, and no file has the state of the producers before it. */
  public void lostSnapshot() {
    if (!lacksSnapshot) {
      lacksSnapshot = true;
      listener.run();
    }
  }

  public boolean lacksSnapshot() {
    return lacksSnapshot;
  }

  /** The segment gets no more batches, so its size and checksum are final. */
  public void seal() {
    sealed = true;
  }

  public boolean isSealed() {
    return sealed;
  }

  /** The log has given the segment up, so a missing file is no damage. */
  public void removed() {
    removed = true;
  }

  public boolean isRemoved() {
    return removed;
  }
}
