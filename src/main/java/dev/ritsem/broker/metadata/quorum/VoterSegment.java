package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.JournalFile;
import dev.ritsem.broker.metadata.quorum.QuorumEntry.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A segment file of a voter's log. Its name contains the generation of the log and the index of the
 * first entry. The format of an entry, big-endian:
 *
 * <pre>
 *  size of what follows the checksum (4 bytes), its CRC-32C (4)
 *  index (8), epoch (4), epoch of the entry before (4), committed index then known (8), kind (1), payload
 * </pre>
 *
 * <p>The previous entry's epoch detects an obsolete entry that happens to start where the last
 * valid one ends.
 */
final class VoterSegment extends JournalFile {
  private static final Pattern NAME = Pattern.compile("(\\d{8})-(\\d{20})\\.entries");
  private static final int PREFIX_BYTES = 2 * Integer.BYTES;
  private static final int FIXED_BYTES = 2 * Long.BYTES + 2 * Integer.BYTES + 1;

  private final Path path;
  private final long baseIndex;

  VoterSegment(Disk disk, Path directory, Name name) throws IOException {
    super(disk, directory.resolve(name.toString()));
    this.path = directory.resolve(name.toString());
    this.baseIndex = name.baseIndex();
  }

  /** The parts of a segment's file name. */
  record Name(int generation, long baseIndex) implements Comparable<Name> {
    static @Nullable Name of(String fileName) {
      Matcher matcher = NAME.matcher(fileName);
      return matcher.matches()
          ? new Name(Integer.parseInt(matcher.group(1)), Long.parseLong(matcher.group(2)))
          : null;
    }

    @Override
    public int compareTo(Name other) {
      return generation == other.generation
          ? Long.compare(baseIndex, other.baseIndex)
          : Integer.compare(generation, other.generation);
    }

    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%08d-%020d.entries", generation, baseIndex);
    }
  }

  /**
   * An entry with its position in the file.
   *
   * @param previous the end of the log before it
   */
  record Found(QuorumEntry entry, LogEnd previous, int position, int sizeInBytes, long committed) {
    /** Without the bytes of its segment, because the whole log may not fit into the heap. */
    Found forIndex() {
      ByteBuffer kept =
          entry.kind() == Kind.VOTER_SET
              ? VoterSet.decode(entry.payload()).encode()
              : ByteBuffer.allocate(0);
      return new Found(
          new QuorumEntry(entry.index(), entry.epoch(), entry.kind(), kept),
          previous,
          position,
          sizeInBytes,
          committed);
    }
  }

  long baseIndex() {
    return baseIndex;
  }

  static int sizeOf(QuorumEntry entry) {
    return PREFIX_BYTES + FIXED_BYTES + entry.payloadBytes();
  }

  static void encode(QuorumEntry entry, int previousEpoch, long committed, ByteBuffer target) {
    int size = FIXED_BYTES + entry.payloadBytes();
    int body = target.position() + PREFIX_BYTES;
    target.putInt(size).putInt(0);
    target.putLong(entry.index()).putInt(entry.epoch()).putInt(previousEpoch);
    target.putLong(committed).put(entry.kind().code()).put(entry.payload().duplicate());
    target.putInt(body - Integer.BYTES, checksum(target, body, size));
  }

  /**
   * Reads the valid entries from the start, each continuing the previous one.
   *
   * @param previousEpoch of the entry before the first
   * @return whether the file contains nothing else
   * @throws DamagedJournalException if an entry is damaged that later ones know as committed
   */
  boolean recover(int previousEpoch, List<Found> found) throws IOException {
    ByteBuffer all = readAll();
    long index = baseIndex;
    int lastEpoch = previousEpoch;
    int position = 0;
    while (position < all.limit()) {
      Found next = at(all, position, position);
      if (next == null || !next.previous().equals(new LogEnd(lastEpoch, index - 1))) {
        break;
      }
      found.add(next);
      position += next.sizeInBytes();
      lastEpoch = next.entry().epoch();
      index++;
    }
    if (hasEntryAfterCommitOf(index, all, position)) {
      throw damagedAt(position);
    }
    recovered(position);
    return position == all.limit();
  }

  /**
   * Whether an entry behind a position was written after one with this index was committed and
   * flushed here. Then the bytes at the position are damaged, and not the rest of a write.
   */
  private static boolean hasEntryAfterCommitOf(long index, ByteBuffer all, int position) {
    for (int next = position + 1; next <= all.limit() - PREFIX_BYTES - FIXED_BYTES; next++) {
      long distance = all.getLong(next + PREFIX_BYTES) - index;
      Found found = distance > 0 && distance <= next - position ? at(all, next, next) : null;
      if (found != null && found.committed() >= index) {
        return true;
      }
    }
    return false;
  }

  /** All entries of a damaged segment that have a valid checksum, also those after the damage. */
  static List<Found> intactEntries(Name name, ByteBuffer all) {
    List<Found> entries = new ArrayList<>();
    int position = 0;
    while (position <= all.limit() - PREFIX_BYTES - FIXED_BYTES) {
      long distance = all.getLong(position + PREFIX_BYTES) - name.baseIndex();
      Found found = distance >= 0 && distance <= position ? at(all, position, position) : null;
      if (found == null) {
        position++;
      } else {
        entries.add(found);
        position += found.sizeInBytes();
      }
    }
    return entries;
  }

  /**
   * Checks all entries. It opens the file again, to notice if that was deleted or replaced.
   *
   * @throws DamagedJournalException if an entry is damaged or missing
   */
  void verify(Disk disk) throws IOException {
    if (!disk.exists(path)) {
      throw new DamagedJournalException(path, "the file is missing");
    }
    ByteBuffer all = AtomicFile.read(disk, path);
    int position = 0;
    for (long index = baseIndex; position < sizeInBytes(); index++) {
      Found found = at(all, position, position);
      if (found == null || found.entry().index() != index) {
        throw damagedAt(position);
      }
      position += found.sizeInBytes();
    }
  }

  DamagedJournalException damagedAt(int position) {
    return new DamagedJournalException(path, "the entry at position " + position + " is corrupt");
  }

  /** Reads an entry and checks it again, because data on disk may decay. */
  QuorumEntry read(long index, int position, int size) throws IOException {
    Found found = at(readBytes(position, size), 0, position);
    if (found == null || found.entry().index() != index) {
      throw damagedAt(position);
    }
    return found.entry();
  }

  private static @Nullable Found at(ByteBuffer bytes, int offset, int position) {
    if (bytes.limit() - offset < PREFIX_BYTES + FIXED_BYTES) {
      return null;
    }
    int size = bytes.getInt(offset);
    int body = offset + PREFIX_BYTES;
    if (size < FIXED_BYTES
        || size > bytes.limit() - body
        || bytes.getInt(offset + Integer.BYTES) != checksum(bytes, body, size)) {
      return null;
    }
    ByteBuffer fields = bytes.slice(body, size);
    long index = fields.getLong();
    int epoch = fields.getInt();
    LogEnd previous = new LogEnd(fields.getInt(), index - 1);
    long committed = fields.getLong();
    Kind kind = Kind.ofCode(fields.get());
    return new Found(
        new QuorumEntry(index, epoch, kind, fields.slice()),
        previous,
        position,
        PREFIX_BYTES + size,
        committed);
  }

  private static int checksum(ByteBuffer bytes, int from, int size) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(from, size));
    return (int) crc.getValue();
  }
}
