package dev.ritsem.client.internal.task;

import dev.ritsem.client.internal.store.Store;
import dev.ritsem.client.internal.store.StoreChanges;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * A task's copy of its changelog partition. Each write also stores the changelog position and a
 * checksum, which is the sum of the entries' CRCs and so does not depend on their order or on
 * compaction.
 */
final class TaskStore {
  /**
   * Starts the task's own keys, which the checksum does not cover. No operator name contains it.
   */
  private static final char RESERVED = '~';

  static final byte[] OWNER = reserved("owner");
  static final byte[] CHECKPOINT = reserved("checkpoint");
  private static final byte[] POSITION = reserved("position");

  private static final int POSITION_BYTES = 5 * Long.BYTES;

  private final Store store;
  private Uuid changelogId = Uuid.ZERO_UUID;
  private long position;
  private Totals totals = Totals.EMPTY;

  /** Sums over the entries of the operators. */
  record Totals(long checksum, long bytes) {
    static final Totals EMPTY = new Totals(0, 0);
  }

  TaskStore(Store store) {
    this.store = store;
    byte[] stored = store.get(POSITION);
    if (stored != null && stored.length == POSITION_BYTES) {
      ByteBuffer bytes = ByteBuffer.wrap(stored);
      changelogId = new Uuid(bytes.getLong(), bytes.getLong());
      position = bytes.getLong();
      totals = new Totals(bytes.getLong(), bytes.getLong());
    }
  }

  private static byte[] reserved(String name) {
    return (RESERVED + name).getBytes(StandardCharsets.US_ASCII);
  }

  Store entries() {
    return store;
  }

  Uuid changelogId() {
    return changelogId;
  }

  /** The next changelog offset to apply. */
  long position() {
    return position;
  }

  long checksum() {
    return totals.checksum();
  }

  Optional<TaskCheckpoint> checkpoint() {
    return Optional.ofNullable(store.get(CHECKPOINT)).map(TaskCheckpoint::read);
  }

  /** The size of the keys and values. */
  long bytes() {
    return totals.bytes();
  }

  Totals totalsAfter(StoreChanges changes) {
    long[] sums = {totals.checksum(), totals.bytes()};
    changes.forEach((key, value) -> {
      if (key.length == 0 || key[0] != RESERVED) {
        byte[] old = store.get(key);
        sums[0] += crc(key, value) - crc(key, old);
        sums[1] += sizeOf(key, value) - sizeOf(key, old);
      }
    });
    return new Totals(sums[0], sums[1]);
  }

  private static long sizeOf(byte[] key, byte @Nullable [] value) {
    return value == null ? 0 : (long) key.length + value.length;
  }

  private static long crc(byte[] key, byte @Nullable [] value) {
    if (value == null) {
      return 0;
    }
    CRC32C crc = new CRC32C();
    crc.update(key);
    crc.update(value);
    return crc.getValue();
  }

  /** Applies committed changes, which are consumed. */
  void apply(StoreChanges changes, Totals after, long nextOffset) {
    position = nextOffset;
    totals = after;
    changes.put(
        POSITION,
        ByteBuffer.allocate(POSITION_BYTES)
            .putLong(changelogId.getMostSignificantBits())
            .putLong(changelogId.getLeastSignificantBits())
            .putLong(position)
            .putLong(totals.checksum())
            .putLong(totals.bytes())
            .array());
    store.apply(changes);
  }

  void reset(Uuid newChangelogId) {
    store.clear();
    changelogId = newChangelogId;
    position = 0;
    totals = Totals.EMPTY;
  }
}
