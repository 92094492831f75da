package dev.ritsem.broker.log.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.damage.SetAsideRecords;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.testing.ManualClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StrayPartitionsTest {
  private static final Path DATA = Path.of("/data");
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(1, 2), "orders", 0);

  private final SimulatedDisk disk = new SimulatedDisk();
  private final ManualClock clock = new ManualClock(1_700_000_000_000L);

  @BeforeEach
  void createPartition() {
    Log.open(disk, DATA.resolve("orders-0"), ID, LogConfig.defaults(), clock, OpenState.UNKNOWN)
        .close();
  }

  @ParameterizedTest
  @CsvSource({"0, false", "1000, false", "1000, true"})
  void aStrayIsRemovedWhenItsRetentionHasPassed(long retentionMs, boolean restart)
      throws IOException {
    StrayPartitions strays = new StrayPartitions(disk, DATA, clock);
    Path stray = strays.setAside(ID, DATA.resolve("orders-0"));
    if (restart) {
      strays = new StrayPartitions(disk, DATA, clock);
    }
    clock.advanceMs(retentionMs);

    strays.removeExpired(-1);
    strays.removeExpired(retentionMs + 1);
    assertThat(disk.filesBelow(stray)).isNotEmpty();
    assertThat(strays.isEmpty()).isFalse();

    strays.removeExpired(retentionMs);
    assertThat(disk.exists(stray)).isFalse();
    assertThat(strays.isEmpty()).isTrue();
  }

  @Test
  void onlySpareCopiesAreRemovedEarly() throws IOException {
    SetAsideRecords records = new SetAsideRecords(disk, DATA.resolve("orders-0"), ID, clock);
    Path spare = records.newSpareDirectory();
    Path lastCopy = records.newDirectory();
    StrayPartitions strays = new StrayPartitions(disk, DATA, clock);
    clock.advanceMs(1_000);

    strays.removeSpares(ID, 1_001);
    strays.removeSpares(new TopicIdPartition(ID.topicId(), "orders", 1), 0);
    assertThat(strays.of(ID)).containsExactlyInAnyOrder(spare, lastCopy);

    strays.removeSpares(ID, 500);
    assertThat(strays.of(ID)).containsExactly(lastCopy);
    assertThat(disk.exists(spare)).isFalse();
  }

  @Test
  void aStrayBelongsToOnePartitionUntilItIsRemoved() throws IOException {
    StrayPartitions strays = new StrayPartitions(disk, DATA, clock);
    strays.setAside(ID, DATA.resolve("orders-0"));

    assertThat(strays.of(ID)).hasSize(1);
    assertThat(strays.of(new TopicIdPartition(ID.topicId(), "orders", 1))).isEmpty();

    strays.removeExpired(0);
    assertThat(strays.of(ID)).isEmpty();
  }

  @Test
  void aStrayThatCannotBeReadStays() throws IOException {
    Path stray = new StrayPartitions(disk, DATA, clock).setAside(ID, DATA.resolve("orders-0"));
    disk.denyAccess(file -> file.startsWith(stray));

    new StrayPartitions(disk, DATA, clock).removeExpired(0);

    assertThat(disk.filesBelow(stray)).isNotEmpty();
  }

  @Test
  void aStrayThatCannotBeReadIsListedWithTheOtherPartitions() throws IOException {
    Path stray = new StrayPartitions(disk, DATA, clock).setAside(ID, DATA.resolve("orders-0"));
    createPartition();
    disk.denyAccess(file -> file.startsWith(stray));

    LogDirectoryUsage usage =
        LogDirectoryUsage.read(disk, DATA, partition -> true, partition -> OptionalLong.empty());

    assertThat(usage.strays()).hasSize(1);
    assertThat(usage.partitions()).hasSize(1);
  }

  @Test
  void onlyDirectoriesThatRitsemHasSetAsideAreRemoved() throws IOException {
    Path ofKafka = DATA.resolve(LogFileNames.strayDirectory(ID, ""));
    disk.rename(DATA.resolve("orders-0"), ofKafka);

    new StrayPartitions(disk, DATA, clock).removeExpired(0);

    assertThat(disk.filesBelow(ofKafka)).isNotEmpty();
    assertThat(StrayPartitions.isStray("orders-0")).isFalse();
  }

  @Test
  void aRemovalThatFailsIsReportedAndRepeated() throws IOException {
    StrayPartitions strays = new StrayPartitions(disk, DATA, clock);
    Path stray = strays.setAside(ID, DATA.resolve("orders-0"));
    disk.beforeChange(() -> {
      throw new LogIoException("remove", stray, new IOException("Input/output error"));
    });
    assertThatThrownBy(() -> strays.removeExpired(0)).isInstanceOf(LogIoException.class);

    disk.beforeChange(() -> {});
    strays.removeExpired(0);

    assertThat(disk.exists(stray)).isFalse();
  }
}
