package dev.ritsem.wire.transport;

import dev.ritsem.base.limit.SharedBudget;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The slices of files in responses that wait or are not read. Each keeps its file open, also after
 * the segment was closed or deleted. Most share their files with writers and with each other, so
 * they are limited only while the process is short of file descriptors. Then the owner with the
 * most loses connections.
 *
 * <p>Thread-safe.
 */
public final class HeldFiles {
  /** Descriptors are short if less than this part is free. */
  private static final int FREE_PART = 8;

  /** The part of the descriptors that slices may then hold. */
  private static final int HELD_PART = 8;

  /** Counting open files is slow. It is done when new slices could have taken this part. */
  private static final int UNCOUNTED_PART = 16;

  private final SharedBudget<String> slices = new SharedBudget<>(Long.MAX_VALUE);
  private final AtomicLong uncounted = new AtomicLong();
  private final long openMax;
  private final LongSupplier open;

  /**
   * @param openMax how many descriptors the process may have
   * @param open how many it has
   */
  public HeldFiles(long openMax, LongSupplier open) {
    this.openMax = openMax;
    this.open = open;
  }

  /** The slices of one connection. */
  public final class Holder {
    private final SharedBudget<String>.Claim claim;

    private Holder(SharedBudget<String>.Claim claim) {
      this.claim = claim;
    }

    void add(long more) {
      if (more > 0 && uncounted.addAndGet(more) > openMax / UNCOUNTED_PART) {
        uncounted.set(0);
        boolean isShort = openMax - open.getAsLong() < openMax / FREE_PART;
        slices.limitTo(isShort ? openMax / HELD_PART : Long.MAX_VALUE);
      }
      claim.add(more);
    }

    void release() {
      claim.release();
    }
  }

  /**
   * Begins to count for a connection.
   *
   * @param onLost closes the connection; called by any thread
   */
  public Holder holder(String owner, Runnable onLost) {
    return new Holder(slices.claim(owner, 0, onLost));
  }
}
