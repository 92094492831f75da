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

  private final Store store;
  private Uuid changelogId = Uuid.ZERO_UUID;
  private long position;
  private long checksum;

  TaskStore(Store store) {
    this.store = store;
    byte[] stored = store.get(POSITION);
    if (stored != null) {
      ByteBuffer bytes = ByteBuffer.wrap(stored);
      changelogId = new Uuid(bytes.getLong(), bytes.getLong());
      position = bytes.getLong();
      checksum = bytes.getLong();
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
    return checksum;
  }

  Optional<TaskCheckpoint> checkpoint() {
    return Optional.ofNullable(store.get(CHECKPOINT)).map(TaskCheckpoint::read);
  }

  long checksumAfter(StoreChanges changes) {
    return checksum + changes.sum((key, value) -> crc(key, value) - crc(key, store.get(key)));
  }

  private static long crc(byte[] key, byte @Nullable [] value) {
    if (value == null || (key.length > 0 && key[0] == RESERVED)) {
      return 0;
    }
    CRC32C crc = new CRC32C();
    crc.update(key);
    crc.update(value);
    return crc.getValue();
  }

  /** Applies committed changes, which are consumed. */
  void apply(StoreChanges changes, long checksumAfter, long nextOffset) {
    position = nextOffset;
    checksum = checksumAfter;
    changes.put(
        POSITION,
        ByteBuffer.allocate(4 * Long.BYTES)
            .putLong(changelogId.getMostSignificantBits())
            .putLong(changelogId.getLeastSignificantBits())
            .putLong(position)
            .putLong(checksum)
            .array());
    store.apply(changes);
  }

  void reset(Uuid newChangelogId) {
    store.clear();
    changelogId = newChangelogId;
    position = 0;
    checksum = 0;
  }
}
