package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.log.directory.PartitionDirectory;
import dev.ritsem.broker.log.directory.TestLogDirectories;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Renames that are still queued when their names are used again. */
class DirectoryTrashTest {
  private static final TopicIdPartition FIRST = new TopicIdPartition(new TopicId(1, 1), "t", 0);
  private static final TopicIdPartition SECOND = new TopicIdPartition(new TopicId(2, 2), "t", 0);
  private static final TopicPartition NAME = FIRST.topicPartition();

  private final SimulatedDisk disk = new SimulatedDisk();
  private final LogDirectory files =
      TestLogDirectories.openAll(
              disk,
              List.of(Path.of("/data")),
              new BrokerId(1),
              IdSource.from(Seeds.random(1)),
              new ManualClock(1_000))
          .getFirst();
  private final Map<TopicPartition, PartitionDirectory> found = new HashMap<>();
  private final List<Runnable> queued = new ArrayList<>();
  private final DirectoryTrash trash = new DirectoryTrash(files, found, queued::add);

  @BeforeEach
  void deleteFirst() {
    Path partition = files.pathOf(NAME);
    disk.createDirectories(partition);
    disk.put(LogFileNames.file(partition, 0, LogFileNames.LOG), new byte[100]);
    found.put(NAME, new PartitionDirectory(NAME, partition, Optional.empty()));
    trash.add(FIRST, new OpenState(true, 10, 0, 10), null);
  }

  @Test
  void theDeletionOfASuccessorDisplacesNothing() {
    trash.expect(SECOND);

    trash.makeWayFor(NAME);

    assertThat(trash.sizeInBytes(FIRST)).isEqualTo(100);
    assertThat(trash.expects(SECOND)).isTrue();
  }

  @Test
  void anOlderCopyFromABackupDoesNotDisplaceTheFiles() {
    queued.forEach(Runnable::run);
    Path partition = files.pathOf(NAME);
    disk.createDirectories(partition);
    disk.put(LogFileNames.file(partition, 0, LogFileNames.LOG), new byte[40]);

    files.moveToTrash(FIRST, new OpenState(false, 4, 0, 4));

    assertThat(trash.sizeInBytes(FIRST)).isEqualTo(100);
    assertThat(disk.exists(partition)).isFalse();
  }

  @Test
  void aSecondDeletionDuringTheRenameKeepsTheFiles() {
    trash.makeWayFor(NAME);

    trash.add(FIRST, OpenState.UNKNOWN, null);
    queued.forEach(Runnable::run);

    assertThat(trash.sizeInBytes(FIRST)).isEqualTo(100);
    assertThat(trash.arriving()).isEmpty();
  }
}
