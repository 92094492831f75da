package dev.ritsem.metadata.quorum;

import dev.ritsem.log.disk.AtomicFile;
import dev.ritsem.log.disk.BrokenLogException;
import dev.ritsem.log.disk.Disk;
import dev.ritsem.metadata.quorum.QuorumMessage.WriterId;
import dev.ritsem.model.BrokerId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code state}, which holds a voter's identity and its last vote, like Kafka's {@code
 * quorum-state}. Its lines are {@code version}, {@code incarnation}, {@code epoch} and {@code
 * writer}. A directory without it counts as empty.
 */
final class VoterStateFile {
  private static final String VERSION = "1";
  private static final int LINES = 4;

  /**
   * The persistent state of a voter.
   *
   * @param epoch of the last vote
   * @param writer that got the vote; null for none
   */
  record VoterState(UUID incarnation, int epoch, @Nullable WriterId writer) {}

  private final Disk disk;
  private final Path file;

  VoterStateFile(Disk disk, Path directory) {
    this.disk = disk;
    this.file = directory.resolve("promise");
  }

  @Nullable VoterState read() throws IOException {
    if (!disk.exists(file)) {
      return null;
    }
    List<String> lines = AtomicFile.readText(disk, file).lines().toList();
    if (lines.size() != LINES || !lines.get(0).equals(VERSION)) {
      throw new BrokenLogException(file, "the file is corrupt or has an unknown version", null);
    }
    String[] writer = lines.get(3).split(" ", -1);
    return new VoterState(
        UUID.fromString(lines.get(1)),
        Integer.parseInt(lines.get(2)),
        writer.length == 1
            ? null
            : new WriterId(new BrokerId(Integer.parseInt(writer[0])), UUID.fromString(writer[1])));
  }

  /** Durable on return. */
  void write(VoterState state) throws IOException {
    WriterId writer = state.writer();
    AtomicFile.replaceDurably(
        disk,
        file,
        "%s%n%s%n%d%n%s%n"
            .formatted(
                VERSION,
                state.incarnation(),
                state.epoch(),
                writer == null ? "none" : writer.node() + " " + writer.life()));
  }
}
