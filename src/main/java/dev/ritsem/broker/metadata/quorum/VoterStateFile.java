package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.StoredIndex;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoterId;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.WriterId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code promise}, which holds a voter's identity and its last vote, like Kafka's {@code
 * quorum-state}, and the end of its log. It has two copies of the state, in different blocks, and
 * one intact copy is sufficient. Each fits into a sector and is overwritten in place. Big-endian:
 *
 * <pre>
 *  CRC-32C of the rest (4 bytes), version (1), serial number of the write (8), incarnation (16)
 *  epoch (4), whether it has voted (1), if so the writer's node (4) and life (16)
 *  epoch (4) and index (8) of the log's end
 *  number of other voters (1), for each its node (4), incarnation (16) and stored index (8)
 * </pre>
 *
 * <p>Version 1 was text without a checksum and without the end of the log; it is still read.
 */
final class VoterStateFile {
  private static final Logger logger = LoggerFactory.getLogger(VoterStateFile.class);

  private static final byte VERSION = 2;
  private static final int COPY_BYTES = 512;
  private static final int COPY_DISTANCE = 4_096;

  /** As many as fit into a copy. */
  private static final int OTHERS_MAX = 15;

  private static final Pattern VERSION_1 =
      Pattern.compile(
          "1\\R(%1$s)\\R(\\d{1,9})\\R(?:none|(\\d{1,10}) (%1$s))\\R"
              .formatted("\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}"));

  /**
   * The persistent state of a voter.
   *
   * @param epoch of the last vote
   * @param writer that got the vote; null for none
   * @param flushed the end of the log, as far as the voter may have reported it
   * @param others what the other voters are known to have stored
   */
  record VoterState(
      UUID incarnation,
      int epoch,
      @Nullable WriterId writer,
      LogEnd flushed,
      List<StoredIndex> others) {
    VoterState {
      others = others.stream().limit(OTHERS_MAX).toList();
    }

    static VoterState empty(UUID incarnation) {
      return new VoterState(incarnation, 0, null, LogEnd.EMPTY, List.of());
    }

    VoterState withIncarnation(UUID next) {
      return new VoterState(next, epoch, writer, flushed, others);
    }

    VoterState withVote(int nextEpoch, WriterId nextWriter) {
      return new VoterState(incarnation, nextEpoch, nextWriter, flushed, others);
    }

    VoterState withFlushed(LogEnd next) {
      return new VoterState(incarnation, epoch, writer, next, others);
    }

    VoterState withOthers(List<StoredIndex> next) {
      return new VoterState(incarnation, epoch, writer, flushed, next);
    }
  }

  private record Copy(long serial, VoterState state) {}

  private final Disk disk;
  private final Path directory;
  private final Path file;
  private long serial;

  /** Whether both copies are intact, so that they can be overwritten one after the other. */
  private boolean intact;

  VoterStateFile(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
    this.file = directory.resolve("promise");
  }

  Path path() {
    return file;
  }

  /**
   * Reads the newer intact copy; null if the file is missing.
   *
   * @throws DamagedJournalException if no copy is intact
   */
  @Nullable VoterState read() throws IOException {
    intact = false;
    if (!disk.exists(file)) {
      return null;
    }
    ByteBuffer bytes = AtomicFile.read(disk, file);
    Copy first = decode(bytes, 0);
    Copy second = decode(bytes, COPY_DISTANCE);
    Copy newer =
        first == null || (second != null && second.serial() > first.serial()) ? second : first;
    if (newer == null) {
      return decodeVersion1(bytes);
    }
    if (first == null || second == null) {
      logger.warn(
          "Metadata journal: one of the two copies in {} is damaged; using the other", file);
    }
    intact = newer.equals(first) && newer.equals(second);
    serial = Math.max(serial, newer.serial());
    return newer.state();
  }

  /** Makes sure that both copies durably hold this state, whatever has happened to the file. */
  void restore(VoterState state) throws IOException {
    boolean current;
    try {
      current = state.equals(read()) && intact;
    } catch (DamagedJournalException e) {
      logger.warn("Metadata journal: {}; rewriting it", e.getMessage());
      current = false;
    }
    if (current) {
      // A killed process may have left it in the page cache only.
      AtomicFile.force(disk, file);
    } else {
      write(state);
    }
  }

  /** Durable on return. */
  void write(VoterState state) throws IOException {
    ByteBuffer copy = encode(new Copy(++serial, state));
    // Opening a file that was lost would create it without making its name durable.
    boolean inPlace = intact && disk.exists(file);
    intact = false;
    if (inPlace) {
      try (DiskFile target = disk.open(file)) {
        target.write(copy.duplicate(), 0);
        target.write(copy.duplicate(), COPY_DISTANCE);
        target.force();
      }
    } else {
      ByteBuffer both = ByteBuffer.allocate(COPY_DISTANCE + COPY_BYTES);
      both.put(0, copy, 0, copy.limit()).put(COPY_DISTANCE, copy, 0, copy.limit());
      VoterDirectory.create(disk, directory);
      AtomicFile.replaceDurably(disk, file, both);
    }
    intact = true;
  }

  private static ByteBuffer encode(Copy copy) {
    VoterState state = copy.state();
    ByteBuffer bytes = ByteBuffer.allocate(COPY_BYTES).putInt(0).put(VERSION);
    put(bytes.putLong(copy.serial()), state.incarnation());
    WriterId writer = state.writer();
    bytes.putInt(state.epoch()).put((byte) (writer == null ? 0 : 1));
    if (writer != null) {
      put(bytes.putInt(writer.node().value()), writer.life());
    }
    bytes.putInt(state.flushed().epoch()).putLong(state.flushed().index());
    bytes.put((byte) state.others().size());
    for (StoredIndex other : state.others()) {
      put(bytes.putInt(other.voter().node().value()), other.voter().incarnation());
      bytes.putLong(other.index());
    }
    return bytes.putInt(0, checksum(bytes)).clear();
  }

  private @Nullable Copy decode(ByteBuffer content, int position) {
    if (content.limit() < position + COPY_BYTES) {
      return null;
    }
    ByteBuffer bytes = content.slice(position, COPY_BYTES);
    if (bytes.getInt() != checksum(bytes)) {
      return null;
    }
    if (bytes.get() != VERSION) {
      throw new BrokenLogException(file, "the file has an unknown version", null);
    }
    long written = bytes.getLong();
    UUID incarnation = uuid(bytes);
    int epoch = bytes.getInt();
    WriterId writer =
        bytes.get() == 0 ? null : new WriterId(new BrokerId(bytes.getInt()), uuid(bytes));
    LogEnd flushed = new LogEnd(bytes.getInt(), bytes.getLong());
    List<StoredIndex> others = new ArrayList<>();
    for (int left = bytes.get(); left > 0; left--) {
      VoterId other = new VoterId(new BrokerId(bytes.getInt()), uuid(bytes));
      others.add(new StoredIndex(other, bytes.getLong()));
    }
    return new Copy(written, new VoterState(incarnation, epoch, writer, flushed, others));
  }

  private VoterState decodeVersion1(ByteBuffer bytes) {
    Matcher text = VERSION_1.matcher(StandardCharsets.ISO_8859_1.decode(bytes));
    if (!text.matches()) {
      throw new DamagedJournalException(file, "it has no intact copy of the voter's state");
    }
    VoterState state = VoterState.empty(UUID.fromString(text.group(1)));
    return text.group(3) == null
        ? state
        : state.withVote(
            Integer.parseInt(text.group(2)),
            new WriterId(
                new BrokerId(Integer.parseInt(text.group(3))), UUID.fromString(text.group(4))));
  }

  private static void put(ByteBuffer target, UUID id) {
    target.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
  }

  private static UUID uuid(ByteBuffer source) {
    return new UUID(source.getLong(), source.getLong());
  }

  private static int checksum(ByteBuffer copy) {
    CRC32C crc = new CRC32C();
    crc.update(copy.slice(Integer.BYTES, COPY_BYTES - Integer.BYTES));
    return (int) crc.getValue();
  }
}
