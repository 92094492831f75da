package dev.ritsem.wire.schema;

import dev.ritsem.base.limit.HeapGuard;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.TaskAttempt;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one schema while it is parsed, or of one comparison. It is charged as it grows,
 * because a text does not show it: 44 KB can expand to 22 MB.
 */
final class SchemaMemory {
  /** With the copies that exist for a while, such as trees and normalized texts. Measured. */
  private static final int PEAK_PERCENT = 165;

  /** Charges grow in such steps, which spares the budget's lock. */
  private static final long STEP_BYTES = 256 << 10;

  private final PeakMemory peak;
  private final PeakMemory.Buffer kind;
  private long bytes;
  private long held;
  private PeakMemory.@Nullable NoMemoryNow refusal;

  SchemaMemory(PeakMemory peak, PeakMemory.Buffer kind) {
    this.peak = peak;
    this.kind = kind;
  }

  static SchemaMemory uncharged() {
    return new SchemaMemory(PeakMemory.uncharged(), PeakMemory.Buffer.SCHEMA);
  }

  /**
   * To be called before the memory is allocated.
   *
   * @throws PeakMemory.NoMemoryNow if the budget or the heap has no room
   */
  void add(long more) {
    HeapGuard.checkpoint();
    bytes += more;
    long wanted = bytes * PEAK_PERCENT / 100;
    if (wanted > held) {
      TaskAttempt.leaveQuickThreadsFor(wanted);
      held = (wanted / STEP_BYTES + 1) * STEP_BYTES;
      try {
        peak.hold(kind, held);
      } catch (PeakMemory.NoMemoryNow e) {
        refusal = e;
        throw e;
      }
    }
  }

  /** Lets later growth use memory that was added. The charge stays at its peak. */
  void free(long less) {
    bytes -= less;
  }

  /** Parsers take any exception for a sign of an invalid text, which a refusal is not. */
  void throwIfRefused() {
    if (refusal != null) {
      throw refusal;
    }
    HeapGuard.checkpoint();
  }
}
