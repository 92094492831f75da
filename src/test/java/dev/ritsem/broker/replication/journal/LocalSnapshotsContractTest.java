package dev.ritsem.broker.replication.journal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.persistence.SnapshotProtocol.LoadSnapshot;
import akka.persistence.SnapshotProtocol.LoadSnapshotResult;
import akka.persistence.SnapshotSelectionCriteria;
import dev.ritsem.testing.PersistentSystem;
import dev.ritsem.testing.SnapshotsContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The local snapshot store keeps Akka's contract, and copes with damaged files. */
class LocalSnapshotsContractTest extends SnapshotsContract {
  private static final long NO_LIMIT = Long.MAX_VALUE;

  @TempDir static Path directory;

  @Override
  protected PersistentSystem startSystem() {
    return JournalSystem.start(directory);
  }

  @Test
  void anOlderSnapshotReplacesACorruptOne() throws IOException {
    for (Path file : files()) {
      if (file.toString().contains("-00000000000000000015-")) {
        corrupt(file);
      }
    }
    assertLoaded(id(), SnapshotSelectionCriteria.latest(), NO_LIMIT, 4);
    for (Path file : files()) {
      corrupt(file);
    }
    assertThat(
            tell(new LoadSnapshot(id(), SnapshotSelectionCriteria.latest(), NO_LIMIT))
                .expectMsgClass(PersistentSystem.TIMEOUT, LoadSnapshotResult.class)
                .snapshot()
                .isEmpty())
        .isTrue();
  }

  private static List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("snapshots"))) {
      return files.toList();
    }
  }

  private static void corrupt(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 1]++;
    Files.write(file, bytes);
  }
}
