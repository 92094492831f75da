package dev.ritsem.replication.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.log.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotFilesTest {
  private static final Path DIRECTORY = Path.of("/snapshots");

  private final SimulatedDisk disk = new SimulatedDisk();

  @Test
  void snapshotsOfAnEarlierProcessAreDroppedUnlessTheirIdCannotBeRead() throws IOException {
    SnapshotFiles before = SnapshotFiles.open(disk, DIRECTORY);
    for (String id : List.of("over", "over and corrupt", "used")) {
      before.save(id, 100, 0, new byte[1]);
    }
    before.save("over", 200, 0, new byte[1]);
    Path corrupt = before.list("over and corrupt").get(0).path();
    disk.put(corrupt, new byte[3]);
    disk.put(before.list("over").get(1).path(), new byte[3]);

    SnapshotFiles.open(disk, DIRECTORY).drop(id -> id.startsWith("over"));

    assertThat(disk.files()).containsExactlyInAnyOrder(corrupt, before.list("used").get(0).path());
  }
}
