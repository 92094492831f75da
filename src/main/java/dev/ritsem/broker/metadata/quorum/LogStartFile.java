package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.quorum.LogStart.IdState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code log-start}, which holds the {@link LogStart}: a checksum (CRC-32C, 4 bytes), a
 * version (1 byte) and the fields, big-endian. Texts and lists are prefixed with their length.
 */
final class LogStartFile {
  private static final Logger logger = LoggerFactory.getLogger(LogStartFile.class);

  private static final byte VERSION = 1;
  private static final int FIXED_BYTES = 3 * Integer.BYTES + 1 + 2 * Long.BYTES;

  /**
   * The content of the file.
   *
   * @param generation of the segments that belong to the log; older ones are obsolete
   */
  record Content(int generation, LogStart start) {
    static final Content FIRST = new Content(0, LogStart.FIRST);
  }

  private final Disk disk;
  private final Path file;

  LogStartFile(Disk disk, Path directory) {
    this.disk = disk;
    this.file = directory.resolve("log-start");
  }

  Path path() {
    return file;
  }

  /** Rewrites the file unless it has this content. */
  void restore(Content content) throws IOException {
    boolean current;
    try {
      current = content.equals(read());
    } catch (DamagedJournalException e) {
      logger.warn("Metadata journal: {}; rewriting it", e.getMessage());
      current = false;
    }
    if (!current) {
      write(content);
    }
  }

  /**
   * Reads the file; a missing one means the start of an empty log.
   *
   * @throws DamagedJournalException if its checksum is wrong
   */
  Content read() throws IOException {
    if (!disk.exists(file)) {
      return Content.FIRST;
    }
    ByteBuffer bytes = AtomicFile.read(disk, file);
    if (bytes.remaining() < FIXED_BYTES || bytes.getInt() != checksum(bytes.duplicate())) {
      throw new DamagedJournalException(file, "checksum mismatch");
    }
    if (bytes.get() != VERSION) {
      throw new BrokenLogException(file, "the file has an unknown version", null);
    }
    int generation = bytes.getInt();
    long index = bytes.getLong();
    int previousEpoch = bytes.getInt();
    long asOf = bytes.getLong();
    VoterSet voterSet = VoterSet.decode(take(bytes));
    List<IdState> ids = new ArrayList<>();
    for (int left = bytes.getInt(); left > 0; left--) {
      String id = StandardCharsets.UTF_8.decode(take(bytes)).toString();
      ids.add(new IdState(id, bytes.getLong(), bytes.getLong()));
    }
    return new Content(generation, new LogStart(index, previousEpoch, asOf, voterSet, ids));
  }

  /** Durable on return. */
  void write(Content content) throws IOException {
    LogStart start = content.start();
    ByteBuffer voterSet = start.voterSet().encode();
    List<byte[]> ids =
        start.ids().stream()
            .map(state -> state.persistenceId().getBytes(StandardCharsets.UTF_8))
            .toList();
    int size = FIXED_BYTES + 2 * Integer.BYTES + voterSet.remaining();
    for (byte[] id : ids) {
      size += Integer.BYTES + id.length + 2 * Long.BYTES;
    }
    ByteBuffer bytes = ByteBuffer.allocate(size).putInt(0).put(VERSION);
    bytes.putInt(content.generation()).putLong(start.index()).putInt(start.previousEpoch());
    bytes.putLong(start.asOf());
    bytes.putInt(voterSet.remaining()).put(voterSet);
    bytes.putInt(ids.size());
    for (int i = 0; i < ids.size(); i++) {
      IdState state = start.ids().get(i);
      bytes.putInt(ids.get(i).length).put(ids.get(i));
      bytes.putLong(state.deletedTo()).putLong(state.highestSequenceNr());
    }
    bytes.flip();
    bytes.putInt(0, checksum(bytes.slice(Integer.BYTES, bytes.limit() - Integer.BYTES)));
    AtomicFile.replaceDurably(disk, file, bytes);
  }

  private static ByteBuffer take(ByteBuffer source) {
    int length = source.getInt();
    ByteBuffer taken = source.slice(source.position(), length);
    source.position(source.position() + length);
    return taken;
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
