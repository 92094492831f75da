package dev.ritsem.base.limit;

import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Charges the memory budget with the large buffers of one operation on batches or schemas. An
 * {@link OperationLimit} bounds each of them, but not how many threads have one at once. Buffers of
 * an ordinary size cost nothing and are never refused, unless they {@linkplain #ofWaiting wait}.
 * For one thread at a time; does not block.
 */
public final class PeakMemory implements AutoCloseable {
  /** The largest buffer that is not charged. */
  public static final int ORDINARY_BYTES_MAX = 2 << 20;

  /** The same for operations that wait with their buffers, of which there can be a thousand. */
  private static final int WAITING_BYTES_MAX = 16 << 10;

  /** The schemas that an operation may always keep, so that others cannot shut out simple ones. */
  static final int SMALL_SCHEMAS_BYTES_MAX = 256 << 10;

  /** The same for their texts, which parsing makes many times as large. */
  private static final int SMALL_TEXTS_BYTES_MAX = 64 << 10;

  /** The kinds of buffers. An operation has one of each at a time. */
  public enum Buffer {
    /** Batches as they are stored. */
    STORED,
    /** What a codec inflates at once. */
    INFLATED,
    /** A batch that is compressed again. */
    REWRITTEN,
    /** A record that is written again, with its new batch and its request. */
    RESENT,
    /** The records that were read from batches. */
    RECORDS,
    /** A response that waits for more records. */
    RESPONSE,
    /** A record as text and as JSON. */
    SHOWN,
    /** A key or value as a tree or a message. */
    VALUE,
    /** A parsed schema. */
    SCHEMA,
    /** A second one, which it is compared with. */
    OTHER_SCHEMA,
    /** What their comparison remembers, the options of a descriptor, or compiled patterns. */
    COMPARISON;

    /** Schemas can take more than a quarter of the heap, so they never exceed the budget. */
    private boolean isOfSchemas() {
      return this == SCHEMA || this == OTHER_SCHEMA || this == COMPARISON;
    }
  }

  /** Other operations hold too much at the moment. This one should end, and be tried again. */
  public static final class NoMemoryNow extends RuntimeException {
    private static final long serialVersionUID = 1;

    private NoMemoryNow(String what) {
      super("The broker has no memory for " + what + " at the moment", null, false, false);
    }

    static NoMemoryNow forSchema() {
      return new NoMemoryNow("such a large schema");
    }
  }

  private final @Nullable SharedBudget<String> budget;
  private final String account;
  private final @Nullable HeapGuard guard;
  private final int unchargedBytesMax;

  /** The largest buffer of each kind. Null, like the claim, until a large one is held. */
  private @Nullable Map<Buffer, Long> largest;

  private SharedBudget<String>.@Nullable Claim claim;

  /**
   * @param budget the {@linkplain MemoryBudget#transients transient holdings}; null to charge
   *     nothing
   */
  public PeakMemory(@Nullable SharedBudget<String> budget, String account) {
    this(budget, account, null);
  }

  PeakMemory(@Nullable SharedBudget<String> budget, String account, @Nullable HeapGuard guard) {
    this(budget, account, guard, ORDINARY_BYTES_MAX);
  }

  private PeakMemory(
      @Nullable SharedBudget<String> budget,
      String account,
      @Nullable HeapGuard guard,
      int unchargedBytesMax) {
    this.unchargedBytesMax = unchargedBytesMax;
    this.guard = guard;
    this.budget = budget;
    this.account = account;
  }

  public String account() {
    return account;
  }

  /**
   * For an operation that keeps its buffers while it waits. Threads do not bound the number of such
   * operations, so buffers of an ordinary size are charged too.
   */
  public static PeakMemory ofWaiting(SharedBudget<String> budget, String account) {
    return new PeakMemory(budget, account, null, WAITING_BYTES_MAX);
  }

  /** For an operation whose batches are small, or charged otherwise. */
  public static PeakMemory uncharged() {
    return new PeakMemory(null, MemoryBudget.NODE);
  }

  /**
   * Runs work on schemas as one operation of the {@link HeapGuard}, or as a part of the one that
   * this thread is in. Not for event loops: it may block for a garbage collection.
   */
  public <T, E extends Exception> T guarded(HeapGuard.Work<T, E> work) throws E {
    return HeapGuard.run(guard, this, work);
  }

  /**
   * To be called before a buffer is allocated.
   *
   * @throws NoMemoryNow if {@link SharedBudget#tryPin} refuses; then nothing is held any more
   */
  public void hold(Buffer kind, long bytes) {
    hold(kind, bytes, unchargedBytesMax);
  }

  /** The same for a buffer with which the operation {@linkplain #ofWaiting waits}. */
  public void holdWhileWaiting(Buffer kind, long bytes) {
    hold(kind, bytes, WAITING_BYTES_MAX);
  }

  /**
   * The same for a parsed schema, if a user has only a few such operations: a small one is charged,
   * but never refused.
   */
  public void holdSchemaWhileWaiting(long bytes) {
    holdSchema(bytes, SMALL_SCHEMAS_BYTES_MAX);
  }

  /** The same for the texts of a schema, and the registry's replies that contain them. */
  public void holdSchemaTextWhileWaiting(long bytes) {
    holdSchema(bytes, SMALL_TEXTS_BYTES_MAX);
  }

  private void holdSchema(long bytes, int smallBytesMax) {
    if (bytes > smallBytesMax) {
      holdWhileWaiting(Buffer.SCHEMA, bytes);
    } else if (budget != null && claim == null) {
      claim = budget.pin(account, bytes);
    } else if (claim != null && claim.amount() < bytes) {
      claim.resize(bytes);
    }
  }

  private void hold(Buffer kind, long bytes, int freeBytesMax) {
    if (bytes <= freeBytesMax || budget == null) {
      return;
    }
    Map<Buffer, Long> wanted = largest == null ? new EnumMap<>(Buffer.class) : largest;
    if (bytes > wanted.getOrDefault(kind, 0L)) {
      wanted.put(kind, bytes);
      // Asks anew for the sum: many must not begin small and then grow together, and an operation
      // must not be refused for what it holds itself.
      close();
      long sum = wanted.values().stream().mapToLong(Long::longValue).sum();
      claim =
          kind.isOfSchemas() ? budget.tryPinIfItFits(account, sum) : budget.tryPin(account, sum);
      if (claim == null) {
        throw kind.isOfSchemas()
            ? NoMemoryNow.forSchema()
            : new NoMemoryNow(kind == Buffer.VALUE ? "another large value" : "another large batch");
      }
      largest = wanted;
    }
  }

  /**
   * To be called before something is kept that outlasts the operation and is charged otherwise,
   * where it cannot be refused. Holds nothing.
   *
   * @throws NoMemoryNow if the account has pinned more than a little, and may pin no more
   */
  public void requireRoom() {
    // With a claim, the operation was admitted, and must not be refused for what it holds itself.
    if (budget != null && claim == null) {
      SharedBudget<String>.Claim probe = budget.tryPin(account, 0);
      if (probe == null) {
        throw new NoMemoryNow("another large batch");
      }
      probe.release();
    }
  }

  /** Releases all buffers. It can be used again afterwards. */
  @Override
  public void close() {
    if (claim != null) {
      claim.release();
      claim = null;
      largest = null;
    }
  }
}
