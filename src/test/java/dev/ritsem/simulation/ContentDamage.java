package dev.ritsem.simulation;

import dev.ritsem.wire.record.RecordBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/** The ways to damage the bytes of one file or object, whatever its format. */
final class ContentDamage {
  private static final int SECTOR_BYTES = 512;
  private static final int BITS_MAX = 12;
  private static final int NEARBY_BYTES = 200;
  private static final int PARTS_MAX = 4;

  /**
   * The content to damage.
   *
   * @param bytes at least one
   * @param starts the positions of its batches, if it has any; they are hit more often
   * @param earlier what the file contained some time ago
   * @param other supplies the content of any file
   */
  record Target(byte[] bytes, List<Integer> starts, byte[] earlier, Supplier<byte[]> other) {}

  /** The damaged content. */
  record Result(byte[] bytes, String description) {}

  private record Range(int from, int to) {
    int length() {
      return to - from;
    }
  }

  private final Random random;
  private final Target target;
  private final byte[] bytes;

  private ContentDamage(Target target, Random random) {
    this.random = random;
    this.target = target;
    this.bytes = target.bytes().clone();
  }

  static Result of(Fault fault, Target target, Random random) {
    ContentDamage damage = new ContentDamage(target, random);
    return switch (fault) {
      case FLIPPED_BIT -> damage.flip(damage.position(), 1);
      case FLIPPED_HEADER_BIT -> damage.flip(damage.headerPosition(), 1);
      case FLIPPED_BITS ->
          damage.flip(
              damage.position(), random.nextBoolean() ? 2 : random.nextInt(3, BITS_MAX + 1));
      case ZEROED_BLOCK -> damage.overwrite(damage.sector(), new byte[0], 0, "zeros");
      case GARBAGE -> damage.overwrite(damage.range(), damage.garbage(), 0, "garbage");
      case MISDIRECTED_WRITE -> damage.misdirect();
      case LOST_WRITE -> damage.revert();
      case CUT_FILE -> damage.cut();
      case APPENDED_GARBAGE -> damage.append();
      default -> throw new IllegalArgumentException(fault + " does not change a file's content");
    };
  }

  private Result flip(int first, int bits) {
    boolean together = random.nextBoolean();

    List<String> flipped = new ArrayList<>();
    for (int position = first; flipped.size() < bits; ) {
      int bit = random.nextInt(Byte.SIZE);
      bytes[position] = (byte) (bytes[position] ^ (1 << bit));
      flipped.add("bit %d of byte %d".formatted(bit, position));
      position = together ? (first + random.nextInt(NEARBY_BYTES)) % bytes.length : position();
    }
    return new Result(bytes, String.join(", ", flipped));
  }

  private Result misdirect() {
    boolean sameFile = random.nextBoolean();
    byte[] source = sameFile ? target.bytes() : target.other().get();
    Range range = range();
    int from =
        sameFile ? range().from() : random.nextInt(source.length / SECTOR_BYTES + 1) * SECTOR_BYTES;
    return overwrite(
        range,
        source,
        from,
        "bytes from %d of %s file".formatted(from, sameFile ? "this" : "another"));
  }

  private Result revert() {
    if (random.nextInt(3) == 0) {
      return new Result(
          target.earlier(), "its earlier %d bytes".formatted(target.earlier().length));
    }
    Range range = range();
    byte[] earlier = random.nextBoolean() ? target.earlier() : new byte[0];
    return overwrite(range, earlier, range.from(), "the earlier content");
  }

  /** Zeros follow the end of the source. */
  private Result overwrite(Range range, byte[] source, int from, String what) {
    for (int i = 0; i < range.length(); i++) {
      bytes[range.from() + i] = from + i < source.length ? source[from + i] : 0;
    }
    return new Result(
        bytes, "%s at %d to %d of %d".formatted(what, range.from(), range.to(), bytes.length));
  }

  private Result cut() {
    int size = random.nextBoolean() ? start() : random.nextInt(bytes.length);
    return new Result(
        Arrays.copyOf(bytes, size), "cut to %d of %d bytes".formatted(size, bytes.length));
  }

  private Result append() {
    int count = 1 + random.nextInt(SECTOR_BYTES);
    byte[] longer = Arrays.copyOf(bytes, bytes.length + count);
    if (random.nextInt(4) > 0) {
      System.arraycopy(garbage(), 0, longer, bytes.length, count);
    }
    return new Result(longer, "%d more bytes after %d".formatted(count, bytes.length));
  }

  private byte[] garbage() {
    byte[] garbage = new byte[Math.max(SECTOR_BYTES, bytes.length)];
    random.nextBytes(garbage);
    return garbage;
  }

  /** Often among the first bytes of a batch, which its checksum leaves out. */
  private int position() {
    return random.nextInt(3) == 0 ? headerPosition() : random.nextInt(bytes.length);
  }

  private int headerPosition() {
    return Math.min(bytes.length - 1, start() + random.nextInt(RecordBatch.CRC_AT));
  }

  private int start() {
    List<Integer> starts = target.starts();
    return starts.isEmpty() ? 0 : starts.get(random.nextInt(starts.size()));
  }

  private Range sector() {
    int from = position() / SECTOR_BYTES * SECTOR_BYTES;
    return new Range(from, Math.min(bytes.length, from + SECTOR_BYTES));
  }

  /** A sector, or what one write may have covered: whole batches, or any few bytes. */
  private Range range() {
    if (random.nextBoolean()) {
      return sector();
    }
    List<Integer> starts = target.starts();
    if (starts.isEmpty()) {
      int from = position();
      return new Range(from, Math.min(bytes.length, from + 1 + random.nextInt(NEARBY_BYTES)));
    }
    int first = random.nextInt(starts.size());
    int end = first + 1 + random.nextInt(PARTS_MAX);
    return new Range(starts.get(first), end < starts.size() ? starts.get(end) : bytes.length);
  }
}
