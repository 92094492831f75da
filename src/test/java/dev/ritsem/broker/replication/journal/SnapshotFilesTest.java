package dev.ritsem.broker.replication.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.testing.QuietLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLogs.class)
class SnapshotFilesTest {
  private static final Path DIRECTORY = Path.of("/snapshots");

  private final SimulatedDisk disk = new SimulatedDisk();

  @Test
  void snapshotsOfAnEarlierProcessAreDroppedUnlessTheirIdCannotBeRead() throws IOException {
    SnapshotFiles before = SnapshotFiles.open(disk, DIRECTORY, new JournalRepairs());
    for (String id : List.of("over", "over and corrupt", "used")) {
      before.save(id, 100, 0, new byte[1]);
    }
    before.save("over", 200, 0, new byte[1]);
    Path corrupt = before.list("over and corrupt").get(0).path();
    disk.put(corrupt, new byte[3]);
    disk.put(before.list("over").get(1).path(), new byte[3]);

    SnapshotFiles.open(disk, DIRECTORY, new JournalRepairs()).drop(id -> id.startsWith("over"));

    assertThat(disk.files()).containsExactlyInAnyOrder(corrupt, before.list("used").get(0).path());
  }

  @Test
  void everyFlippedBitAndEveryCutSetsTheSnapshotAside() throws IOException {
    Path path = save(disk, "a", 100);
    byte[] intact = disk.content(path);
    for (int bit = 0; bit < intact.length * Byte.SIZE; bit++) {
      byte[] flipped = intact.clone();
      flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      assertSetAside(path, flipped);
    }
    for (int size = 0; size < intact.length; size++) {
      assertSetAside(path, Arrays.copyOf(intact, size));
    }
  }

  @Test
  void anotherSnapshotInItsPlaceIsSetAside() throws IOException {
    Path path = save(disk, "a", 200);
    assertSetAside(path, disk.content(save(disk, "a", 100)));
    assertSetAside(path, disk.content(save(disk, "b", 200)));
  }

  @Test
  void theDirectoryMayBeRemovedWhileItIsInUse() throws IOException {
    SnapshotFiles files = SnapshotFiles.open(disk, DIRECTORY, new JournalRepairs());
    files.save("a", 100, 0, new byte[1]);
    disk.loseDirectory(DIRECTORY);

    assertThat(files.read(files.list("a").get(0))).isEmpty();
    files.save("a", 200, 0, new byte[2]);
    assertThat(files.list("a")).hasSize(1);
    assertThat(files.read(files.list("a").get(0))).contains(new byte[2]);
  }

  private static Path save(SimulatedDisk disk, String id, long sequenceNr) throws IOException {
    SnapshotFiles files = SnapshotFiles.open(disk, DIRECTORY, new JournalRepairs());
    files.save(id, sequenceNr, sequenceNr, new byte[] {1, 2, 3});
    return files.list(id).stream()
        .filter(one -> one.sequenceNr() == sequenceNr)
        .findAny()
        .orElseThrow()
        .path();
  }

  private static void assertSetAside(Path path, byte[] damaged) throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    disk.put(path, damaged);
    SnapshotFiles files = SnapshotFiles.open(disk, DIRECTORY, new JournalRepairs());

    assertThat(files.read(files.list("a").get(0))).isEmpty();
    assertThat(disk.files()).containsExactly(Path.of(path + ".damaged"));
    assertThat(disk.content(disk.files().get(0))).isEqualTo(damaged);
  }
}
