package dev.ritsem.broker.log.index;

import dev.ritsem.broker.log.disk.CheckpointFile;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.zip.CRC32C;

/**
 * An immutable snapshot of the entries of an {@link IndexFile}, for any thread. The entries are
 * divided into blocks. The last block is in memory. Of the others only the first entry and a
 * checksum are, so a search reads at most one block from the file, and verifies it.
 */
final class IndexEntries {
  static final int BLOCK_ENTRIES = 256;

  /** Enough for two readers at different offsets of one segment. */
  private static final int CACHED_BLOCKS = 2;

  /** That of the offset index, which every fetch searches. */
  private static final int KEPT_BLOCK_BYTES_MAX = 2_048;

  private static final int BLOCKS_PER_READ = 32;
  private static final int FIRST_CAPACITY = 4;
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final Blocks blocks;

  /** The last block. Later snapshots append to the same buffer. */
  private final ByteBuffer tail;

  private final int count;

  /** A number at a position within each entry. */
  record Field(int position, int bytes) {}

  private record Block(int number, ByteBuffer content) {}

  /** The blocks that are only in the file. */
  private record Blocks(
      IndexFile file,
      ByteBuffer firstEntries,
      IntBuffer checksums,
      AtomicReferenceArray<Block> cache) {}

  private IndexEntries(Blocks blocks, ByteBuffer tail, int count) {
    this.blocks = blocks;
    this.tail = tail;
    this.count = count;
  }

  static IndexEntries none(IndexFile file) {
    return new IndexEntries(
        new Blocks(file, NOTHING, IntBuffer.allocate(0), new AtomicReferenceArray<>(CACHED_BLOCKS)),
        NOTHING,
        0);
  }

  /** Reads all entries of a file that has so many. */
  static IndexEntries read(IndexFile file, DiskFile open, int count) throws IOException {
    int entryBytes = file.entryBytes();
    int blockBytes = BLOCK_ENTRIES * entryBytes;
    int full = Math.max(0, count - 1) / BLOCK_ENTRIES;
    ByteBuffer firstEntries = ByteBuffer.allocate(full * entryBytes);
    IntBuffer checksums = IntBuffer.allocate(full);
    ByteBuffer chunk = ByteBuffer.allocate(Math.min(full, BLOCKS_PER_READ) * blockBytes);
    for (int number = 0; number < full; number++) {
      int at = number % BLOCKS_PER_READ * blockBytes;
      if (at == 0) {
        open.read(chunk.clear(), (long) number * blockBytes);
      }
      firstEntries.put(number * entryBytes, chunk, at, entryBytes);
      checksums.put(number, crc(chunk.slice(at, blockBytes)));
    }
    ByteBuffer tail = ByteBuffer.allocate((count - full * BLOCK_ENTRIES) * entryBytes);
    open.read(tail, (long) full * blockBytes);
    return new IndexEntries(
        new Blocks(file, firstEntries, checksums, new AtomicReferenceArray<>(CACHED_BLOCKS)),
        tail.clear(),
        count);
  }

  int count() {
    return count;
  }

  /**
   * A field of an entry.
   *
   * @throws CorruptFileException if its block is damaged
   */
  long get(int index, Field field) throws IOException {
    int number = index / BLOCK_ENTRIES;
    return number < blockCount() && index % BLOCK_ENTRIES == 0
        ? get(blocks.firstEntries(), number, field)
        : get(block(number), index % BLOCK_ENTRIES, field);
  }

  /**
   * The number of entries in which an increasing field is below a value.
   *
   * @throws CorruptFileException if the block in which they end is damaged
   */
  int countBelow(Field field, long value) throws IOException {
    int inTail = countBelow(tail, count - tailStart(), field, value);
    if (inTail > 0) {
      return tailStart() + inTail;
    }
    int number = countBelow(blocks.firstEntries(), blockCount(), field, value) - 1;
    return number < 0
        ? 0
        : number * BLOCK_ENTRIES + countBelow(block(number), BLOCK_ENTRIES, field, value);
  }

  private int countBelow(ByteBuffer entries, int entryCount, Field field, long value) {
    int low = 0;
    int high = entryCount;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (get(entries, middle, field) < value) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private long get(ByteBuffer entries, int index, Field field) {
    int at = index * entryBytes() + field.position();
    return switch (field.bytes()) {
      case Short.BYTES -> entries.getShort(at);
      case Integer.BYTES -> entries.getInt(at);
      default -> entries.getLong(at);
    };
  }

  /** Whether the next entry begins a new block, so that all entries must be in the file first. */
  boolean isTailFull() {
    return count - tailStart() == BLOCK_ENTRIES;
  }

  /** These entries and another one. Only for the newest snapshot. */
  IndexEntries with(ByteBuffer entry) {
    Blocks before = isTailFull() ? withTailAsBlock() : blocks;
    int at = isTailFull() ? 0 : (count - tailStart()) * entryBytes();
    ByteBuffer room = tail;
    if (at == 0 || at == room.capacity()) {
      int entries = Math.min(BLOCK_ENTRIES, Math.max(FIRST_CAPACITY, 2 * count));
      room = ByteBuffer.allocate(entries * entryBytes()).put(0, tail, 0, at);
    }
    return new IndexEntries(before, room.put(at, entry, 0, entryBytes()), count + 1);
  }

  private Blocks withTailAsBlock() {
    int number = blockCount();
    int at = number * entryBytes();
    blocks.cache().set(number % CACHED_BLOCKS, new Block(number, tail));
    trimCache();
    return new Blocks(
        blocks.file(),
        ByteBuffer.allocate(at + entryBytes())
            .put(0, blocks.firstEntries(), 0, at)
            .put(at, tail, 0, entryBytes()),
        IntBuffer.allocate(number + 1).put(0, blocks.checksums(), 0, number).put(number, crc(tail)),
        blocks.cache());
  }

  /** The first entries, in buffers that no older snapshot appends to. */
  IndexEntries truncatedTo(int kept) throws IOException {
    int number = Math.max(0, kept - 1) / BLOCK_ENTRIES;
    int bytes = (kept - number * BLOCK_ENTRIES) * entryBytes();
    return new IndexEntries(
        new Blocks(
            blocks.file(),
            blocks.firstEntries(),
            blocks.checksums().slice(0, number),
            new AtomicReferenceArray<>(CACHED_BLOCKS)),
        ByteBuffer.allocate(bytes).put(0, block(number), 0, bytes),
        kept);
  }

  /** The bytes of the entries from one in the last block on. */
  ByteBuffer bytesFrom(int index) {
    return tail.slice((index - tailStart()) * entryBytes(), (count - index) * entryBytes());
  }

  /** Whether the other entries have only been appended to these. */
  @SuppressWarnings("ReferenceEquality")
  boolean isContinuedBy(IndexEntries other) {
    return blocks.cache() == other.blocks.cache();
  }

  /** The checksum of all entries: their number, and a CRC-32C over those of the blocks. */
  long checksum() {
    if (count == 0) {
      return IndexFile.EMPTY_CHECKSUM;
    }
    ByteBuffer all = ByteBuffer.allocate((blockCount() + 1) * Integer.BYTES);
    all.asIntBuffer().put(blocks.checksums().duplicate()).put(crc(bytesFrom(tailStart())));
    return (long) count << Integer.SIZE | Integer.toUnsignedLong(crc(all));
  }

  /** The CRC-32C of a file with exactly these entries. */
  long fileCrc() throws IOException {
    CRC32C crc = new CRC32C();
    for (int number = 0; number < blockCount(); number++) {
      crc.update(block(number).duplicate().clear());
    }
    crc.update(bytesFrom(tailStart()));
    return crc.getValue();
  }

  private ByteBuffer block(int number) throws IOException {
    if (number == blockCount()) {
      return tail;
    }
    Block cached = blocks.cache().get(number % CACHED_BLOCKS);
    if (cached != null && cached.number() == number) {
      return cached.content();
    }
    ByteBuffer content = ByteBuffer.allocate(BLOCK_ENTRIES * entryBytes());
    blocks.file().read(content, (long) number * content.capacity());
    if (crc(content.clear()) != blocks.checksums().get(number)) {
      throw new CorruptFileException(blocks.file().path(), "checksum mismatch in block " + number);
    }
    blocks.cache().set(number % CACHED_BLOCKS, new Block(number, content));
    return content;
  }

  /** Drops large cached blocks after a use: they would take more than a segment is charged. */
  void trimCache() {
    if (BLOCK_ENTRIES * entryBytes() > KEPT_BLOCK_BYTES_MAX) {
      for (int slot = 0; slot < CACHED_BLOCKS; slot++) {
        if (blocks.cache().get(slot) != null) {
          blocks.cache().set(slot, null);
        }
      }
    }
  }

  private int blockCount() {
    return blocks.checksums().capacity();
  }

  private int tailStart() {
    return blockCount() * BLOCK_ENTRIES;
  }

  private int entryBytes() {
    return blocks.file().entryBytes();
  }

  private static int crc(ByteBuffer bytes) {
    return (int) CheckpointFile.checksum(bytes);
  }
}
