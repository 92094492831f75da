package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.DirectoryThreads;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.log.directory.TestLogDirectories;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.DeletedTopic;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicRef;
import dev.ritsem.broker.metadata.topic.TopicRequest.DeleteTopics;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Deleted topics give way on a nearly full disk. */
class TrashSpaceTest {
  private static final BrokerId NODE = new BrokerId(1);
  private static final int SEGMENT_BYTES = 1_000;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final ManualClock clock = new ManualClock(1_000);
  private final CoreController controller = CoreController.ofBrokers(1);
  private final LogDirectory files =
      TestLogDirectories.openAll(
              disk, List.of(Path.of("/data")), NODE, IdSource.from(Seeds.random(1)), clock)
          .getFirst();
  private final ReplicaDirectory directory =
      new ReplicaDirectory(
          files,
          disk,
          clock,
          DirectoryThreads.ALL,
          FairExecutor.inOrder(Runnable::run, 1),
          List.of(),
          /* othersOffline= */ false);
  private final FreeSpaceWatch watch =
      new FreeSpaceWatch(
          directory,
          disk,
          Settings::defaults,
          new TrashSpace(directory, controller::image, controller));

  @Test
  void onlyAsManyAsNeededArePurgedTheOldestFirstAndBeforeProducersAreRefused() {
    delete("elsewhere", 0);
    List.of("a", "b", "c").forEach(name -> delete(name, SEGMENT_BYTES));
    List<String> oldestFirst =
        deleted().stream().filter(name -> !name.equals("elsewhere")).toList();

    // The reserve is a tenth of the disk.
    disk.reportSpace(new Disk.Space(100_000, 20_000));
    watch.measure();
    assertThat(deleted()).hasSize(4);

    disk.reportSpace(new Disk.Space(100_000, 18_500));
    watch.measure();
    assertThat(deleted()).containsExactlyInAnyOrder("elsewhere", oldestFirst.getLast());
    assertThat(watch.isFull()).isFalse();

    watch.measure();
    assertThat(deleted()).as("the purged files are not removed yet").hasSize(2);
  }

  private void delete(String name, int bytes) {
    TopicIdPartition id =
        new TopicIdPartition(controller.create(new NewTopic(name, 1, 1, Map.of())).id(), name, 0);
    Path partition = files.pathOf(id.topicPartition());
    disk.createDirectories(partition);
    disk.put(LogFileNames.file(partition, 0, LogFileNames.LOG), new byte[bytes]);
    files.moveToTrash(id, OpenState.UNKNOWN);
    controller.ask(new DeleteTopics(List.of(TopicRef.named(name)), null));
  }

  private List<String> deleted() {
    return DeletedTopicsImage.of(controller.image()).all().stream()
        .sorted(DeletedTopic.OLDEST_FIRST)
        .map(DeletedTopic::name)
        .toList();
  }
}
