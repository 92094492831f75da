package dev.ritsem.broker.log.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.log.Checkpointed;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.CheckpointFile;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.IndependentOperations;
import dev.ritsem.broker.log.disk.LockProbe;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.manifest.StoredTopicId;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LogDirectoryTest {
  private static final BrokerId NODE = new BrokerId(3);
  private static final Path DATA = Path.of("/data");
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(1, 2), "a-b", 7);

  private final SimulatedDisk disk = new SimulatedDisk();
  private final ManualClock clock = new ManualClock(1_000);
  private final IdSource ids = IdSource.from(Seeds.random(1));

  private LogDirectory open() {
    return TestLogDirectories.openAll(disk, List.of(DATA), NODE, ids, clock).get(0);
  }

  private Log log(LogDirectory directory) {
    return Log.open(
        disk,
        directory.pathOf(ID.topicPartition()),
        ID,
        LogConfig.defaults(),
        clock,
        directory.stateOf(ID.topicPartition(), false));
  }

  private String text(String name) throws Exception {
    return new String(disk.content(DATA.resolve(name)), StandardCharsets.UTF_8);
  }

  @Test
  void formatsANewDirectoryAndRecognisesIt() throws Exception {
    LogDirectory first = open();
    String clusterId = first.clusterId();
    assertThat(text("meta.properties"))
        .isEqualTo(
            "version=1\ncluster.id=%s\nnode.id=3\ndirectory.id=%s\n"
                .formatted(clusterId, first.directoryId()));
    first.close();

    assertThat(open().clusterId()).isEqualTo(clusterId);
  }

  /** Otherwise the controller does not learn that a disk is new, and may elect its empty logs. */
  @Test
  void theDirectoryThatKeepsKafkaOutIsNoPartition() throws IOException {
    LogDirectory first = open();
    assertThat(first.hadPartitions()).isFalse();
    first.close();
    disk.createDirectories(DATA.resolve(ForeignPartitions.KAFKA_METADATA));

    LogDirectory second = open();
    assertThat(second.hadPartitions()).isFalse();
    log(second).close();
    second.close();

    assertThat(open().hadPartitions()).isTrue();
  }

  @Test
  void refusesTheDirectoryOfAnotherNodeOrCluster() {
    open().close();

    assertThatThrownBy(
            () -> TestLogDirectories.openAll(disk, List.of(DATA), new BrokerId(4), ids, clock))
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContaining("node 3")
        .hasMessageContaining("node.id is 4");

    Path other = Path.of("/other");
    TestLogDirectories.openAll(disk, List.of(other), NODE, ids, clock).get(0).close();
    assertThatThrownBy(
            () -> TestLogDirectories.openAll(disk, List.of(DATA, other), NODE, ids, clock))
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContaining("cluster");
    open().close();
  }

  @Test
  void continuesWithoutAFailedDirectoryUnlessItIsTheFirst(@TempDir Path real) throws IOException {
    Path refused = Files.createFile(real.resolve("a-file")).resolve("below");
    Path sound = real.resolve("sound");
    assertThatThrownBy(() -> LogDirectories.lock(NioDisk.INSTANCE, List.of(refused, sound), NODE))
        .isInstanceOf(LogDirectoryException.class);

    LogDirectories locked = LogDirectories.lock(NioDisk.INSTANCE, List.of(sound, refused), NODE);
    assertThat(locked.paths()).containsExactly(sound, refused);
    assertThat(locked.offline()).containsExactly(refused);
    List<LogDirectory> opened = locked.open("cluster", ids, clock);
    assertThat(opened).extracting(LogDirectory::path).containsExactly(sound);
    opened.get(0).close();
  }

  @Test
  void aNewDirectoryJoinsTheClusterOfTheOthers() {
    LogDirectory first = open();
    first.close();

    List<LogDirectory> both =
        TestLogDirectories.openAll(disk, List.of(Path.of("/new"), DATA), NODE, ids, clock);
    assertThat(both).extracting(LogDirectory::clusterId).containsOnly(first.clusterId());
    assertThat(both.get(0).directoryId()).isNotEqualTo(both.get(1).directoryId());
  }

  @Test
  void aDeletedPartitionMayBeRemovedByHand() {
    LogDirectory directory = open();
    directory.removeLater(DATA.resolve("a-b-7.0-delete"));

    assertThat(directory.removeDeleted()).isOne();
    assertThat(directory.removeDeleted()).isZero();
  }

  @Test
  void isFormattedWhenItsClusterIsKnown() {
    LogDirectories locked = LogDirectories.lock(disk, List.of(DATA), NODE);
    assertThat(locked.clusterId()).isEmpty();
    locked.close();

    LogDirectories stillNew = LogDirectories.lock(disk, List.of(DATA), NODE);
    assertThat(stillNew.clusterId()).isEmpty();
    LogDirectory formatted = stillNew.open("learnt", ids, clock).get(0);
    assertThat(formatted.clusterId()).isEqualTo("learnt");
    formatted.close();

    LogDirectories again = LogDirectories.lock(disk, List.of(DATA), NODE);
    assertThat(again.clusterId()).contains("learnt");
    assertThatThrownBy(() -> again.open("another", ids, clock))
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContaining("cluster learnt")
        .hasMessageContaining("cluster another");
  }

  @Test
  void locksOutASecondProcess(@TempDir Path real) {
    LogDirectory held =
        TestLogDirectories.openAll(NioDisk.INSTANCE, List.of(real), NODE, ids, clock).get(0);
    assertThatThrownBy(
            () -> TestLogDirectories.openAll(NioDisk.INSTANCE, List.of(real), NODE, ids, clock))
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContaining("in use");
    held.close();
    TestLogDirectories.openAll(NioDisk.INSTANCE, List.of(real), NODE, ids, clock).get(0).close();
  }

  /** Two channels to one file: Linux drops the process's lock when either is closed. */
  @Test
  void aSecondNodeOfThisProcessDoesNotOpenTheDirectoryToOthers(@TempDir Path real)
      throws Exception {
    LogDirectory held = open(real);
    assertThatThrownBy(() -> open(real)).isInstanceOf(LogDirectoryException.class);

    assertThat(LockProbe.isLocked(real.resolve(".lock"))).isTrue();
    held.close();
    assertThat(LockProbe.isLocked(real.resolve(".lock"))).isFalse();
  }

  @Test
  void noNodeUsesADirectoryInsideOfAnotherNodes(@TempDir Path home) {
    Path used = home.resolve("used");
    LogDirectory outside = open(used);
    assertRefused(used.resolve("deep/node-1"), "it is inside", "the log directory of another");
    outside.close();
    assertRefused(used.resolve("deep/node-1"), "choose a directory outside it");

    Path parent = home.resolve("parent");
    LogDirectory within = open(parent.resolve("deep/node-1"));
    assertRefused(parent, "it contains", "deep/node-1");
    within.close();
    assertRefused(parent, "it contains", "deep/node-1");
  }

  /** Earlier versions made such directories; they are used, one at a time. */
  @Test
  void directoriesOfNodesMayNotBeNested(@TempDir Path home) throws Exception {
    Path outer = home.resolve("outer");
    Path inner = outer.resolve("node-1");
    open(outer).close();
    open(home.resolve("aside")).close();
    Files.move(home.resolve("aside"), inner);

    LogDirectory within = open(inner);
    assertRefused(outer, "one of its subdirectories is in use by this process (node 3)");
    within.close();
    LogDirectory outside = open(outer);
    assertRefused(inner, "which is in use by this process (node 3)");
    assertThat(outside.partitions()).isEmpty();
    assertThatThrownBy(() -> outside.pathOf(new TopicPartition("node", 1)))
        .isInstanceOf(LogDirectoryException.class);
    outside.close();
  }

  @Test
  void theDataOfAnApacheKafkaNodeIsRejected(@TempDir Path real) throws Exception {
    open(real).close();
    Path metadata = Files.createDirectory(real.resolve("__cluster_metadata-0"));
    Files.createFile(metadata.resolve("00000000000000000000-0000000000.checkpoint"));
    open(real).close();

    Files.createFile(metadata.resolve("00000000000000000000.log"));

    assertRefused(real, "partitions written by an Apache Kafka node");
  }

  /** With metadata.log.dir, Kafka's metadata lie elsewhere. */
  @Test
  void partitionsOfAnApacheKafkaNodeAreRejectedWithoutItsMetadata(@TempDir Path real)
      throws Exception {
    open(real).close();
    Path partition = Files.createDirectory(real.resolve("orders-0"));
    Files.createFile(partition.resolve("00000000000000000000.log"));
    open(real).close();

    Files.writeString(
        partition.resolve("partition.metadata"), "version: 0\ntopic_id: 2gFHTdPpQb6UUezXATQ1Cw");

    assertRefused(real, real.toString(), "partitions written by an Apache Kafka node", "orders-0");
    Files.createDirectory(real.resolve("ritsem-metadata"));
    open(real).close();
  }

  @Test
  void partitionsOfAnUnknownNodeAreRejected(@TempDir Path real) throws Exception {
    Path partition = Files.createDirectories(real.resolve("orders-0"));
    open(real).close();
    Files.createFile(partition.resolve("00000000000000000000.log"));
    Files.delete(real.resolve("meta.properties"));

    assertRefused(real, real.toString(), "no meta.properties", "orders-0");
  }

  @Test
  void aBrokerOfZooKeepersTimeIsRejected(@TempDir Path real) throws Exception {
    Files.writeString(real.resolve("meta.properties"), "version=0\nbroker.id=3\n");
    assertRefused(real, real.toString(), "ZooKeeper", "Set log.dirs to new directories");
  }

  private LogDirectory open(Path path) {
    return TestLogDirectories.openAll(NioDisk.INSTANCE, List.of(path), NODE, ids, clock).get(0);
  }

  private void assertRefused(Path path, String... words) {
    assertThatThrownBy(() -> open(path))
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContainingAll(words);
  }

  @Test
  void aCleanShutdownIsReportedOnce() {
    LogDirectory first = open();
    assertThat(first.cleanShutdown()).isFalse();
    first.closeCleanly(List.of(), 1);

    LogDirectory second = open();
    assertThat(second.cleanShutdown()).isTrue();
    assertThat(second.previousBrokerEpoch()).isEqualTo(1);
    second.close();
    LogDirectory third = open();
    assertThat(third.cleanShutdown()).isFalse();
    assertThat(third.previousBrokerEpoch()).isEqualTo(-1);
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, -1"})
  void aCleanShutdownProvesNothingOnceADeletedPartitionHasVanished(
      boolean vanishes, long brokerEpoch) {
    LogDirectory directory = open();
    Log log = log(directory);
    log.appendAsLeader(TestBatches.of(1, "a"), 0);
    log.close();
    directory.trash().put(log.id(), log.directory(), new OpenState(true, 1, 0, 1));
    directory.closeCleanly(List.of(), 1);

    disk.directories().stream()
        .filter(one -> vanishes && one.toString().endsWith("-trash"))
        .forEach(disk::loseDirectory);

    assertThat(open().previousBrokerEpoch()).isEqualTo(brokerEpoch);
  }

  /** A compacted log is not among the closed logs, whose sizes are checked. */
  @Test
  void aCleanShutdownProvesNothingOnceAPartitionHasVanished() {
    LogDirectory directory = open();
    Log log = log(directory);
    log.reconfigure(log.config().with(TopicSettings.CLEANUP_POLICY, List.of("compact")));
    log.appendAsLeader(TestBatches.of(1, "a"), 0);
    log.close();
    directory.closeCleanly(List.of(log), 1);

    disk.loseDirectory(log.directory());

    assertThat(open().previousBrokerEpoch()).isEqualTo(-1);
  }

  @Test
  void writesCheckpointsInKafkasFormat() throws Exception {
    LogDirectory directory = open();
    Log log = log(directory);
    log.appendAsLeader(TestBatches.of(1, "a", "b", "c"), 0);
    log.advanceHighWatermark(2);
    log.deleteRecordsBefore(1);
    log.close();
    directory.closeCleanly(List.of(log), 1);

    assertThat(text("recovery-point-offset-checkpoint"))
        .isEqualTo("0\n2\na-b 7 3\n#crc32c 0 1031620334\n");
    assertThat(text("replication-offset-checkpoint")).startsWith("0\n2\na-b 7 2\n#crc32c 0 ");
    assertThat(text("log-start-offset-checkpoint")).startsWith("0\n2\na-b 7 1\n#crc32c 0 ");
    assertThat(text("a-b-7/partition.metadata"))
        .startsWith("version: 0\ntopic_id: " + ID.topicId() + "\nchecksum: ");
    LogDirectory again = open();
    assertThat(again.stateOf(ID.topicPartition(), false)).isEqualTo(new OpenState(true, 3, 1, 2));
    assertThat(again.partitions())
        .containsExactly(
            new PartitionDirectory(
                new TopicPartition("a-b", 7),
                DATA.resolve("a-b-7"),
                Optional.of(new StoredTopicId(ID.topicId(), StoredTopicId.Checksum.CONFIRMED))));
  }

  @Test
  void readsCheckpointsThatKafkaWrote() {
    open().close();
    disk.createDirectories(DATA.resolve("a-b-7"));
    disk.put(
        DATA.resolve("recovery-point-offset-checkpoint"),
        "0\n1\na-b 7 3\n".getBytes(StandardCharsets.UTF_8));
    assertThat(open().stateOf(ID.topicPartition(), false).recoveryPoint()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"'crc32c", "ccrc32c", "3crc22c"})
  void aCheckpointWithADamagedChecksumLineDoesNotPassForKafkas(String name) {
    open().close();
    disk.createDirectories(DATA.resolve("a-b-7"));
    disk.put(
        DATA.resolve("log-start-offset-checkpoint"),
        ("0\n2\na-b 7 3\n" + name + " 0 1031620334\n").getBytes(StandardCharsets.UTF_8));

    assertThat(open().stateOf(ID.topicPartition(), false).logStartOffset()).isZero();
  }

  /** A misdirected write can replace the line of the checksum with a copy of another one. */
  @Test
  void aJournaledLogIgnoresALogStartOffsetWithoutAChecksum() {
    open().close();
    disk.createDirectories(DATA.resolve("a-b-7"));
    Path file = DATA.resolve("log-start-offset-checkpoint");

    disk.put(file, "0\n1\na-b 7 3\n".getBytes(StandardCharsets.UTF_8));
    try (LogDirectory directory = open()) {
      Checkpointed unopened = directory.checkpoints().last(ID);
      assertThat(directory.stateOf(ID.topicPartition(), true).logStartOffset()).isZero();
      assertThat(unopened.logStartOffset()).as("gets a checksum").isZero();
    }

    String checked =
        CheckpointFile.ofOffsets(
            file, new CheckpointFile.Offsets(Map.of(ID.topicPartition(), 3L), true));
    disk.put(file, checked.getBytes(StandardCharsets.UTF_8));
    assertThat(open().stateOf(ID.topicPartition(), true).logStartOffset()).isEqualTo(3);
  }

  @Test
  void aLogStartOffsetGetsNoChecksumBeforeItsLogWasOpened() {
    open().close();
    disk.createDirectories(DATA.resolve("a-b-7"));
    disk.createDirectories(DATA.resolve("other-0"));
    disk.put(
        DATA.resolve("log-start-offset-checkpoint"),
        "0\n2\na-b 7 3\nother 0 5\n".getBytes(StandardCharsets.UTF_8));

    try (LogDirectory directory = open()) {
      directory.checkpoints().writeLogStartOffsets(() -> List.of(directory.checkpoints().last(ID)));
    }

    try (LogDirectory directory = open()) {
      assertThat(directory.stateOf(ID.topicPartition(), true).logStartOffset()).isZero();
    }
    assertThat(open().stateOf(ID.topicPartition(), false).logStartOffset()).isEqualTo(3);
  }

  @Test
  void kafkasTopicMayHaveANameLikeTheChecksum() {
    open().close();
    disk.createDirectories(DATA.resolve("a-b-7"));
    disk.createDirectories(DATA.resolve("xcrc32c-0"));
    disk.put(
        DATA.resolve("log-start-offset-checkpoint"),
        "0\n2\na-b 7 3\nxcrc32c 0 5\n".getBytes(StandardCharsets.UTF_8));

    assertThat(open().stateOf(ID.topicPartition(), false).logStartOffset()).isEqualTo(3);
  }

  @Test
  void aDamagedCheckpointCountsAsEmpty() {
    LogDirectory directory = open();
    Log log = log(directory);
    log.appendAsLeader(TestBatches.of(1, "a"), 0);
    log.close();
    directory.closeCleanly(List.of(log), 1);
    disk.put(
        DATA.resolve("recovery-point-offset-checkpoint"),
        "0\n2\na-b 7 1\n".getBytes(StandardCharsets.UTF_8));

    assertThat(open().stateOf(ID.topicPartition(), false).recoveryPoint()).isZero();
  }

  @Test
  void aCheckpointDoesNotBringBackAPartitionThatIsDeletedMeanwhile() throws InterruptedException {
    LogDirectory directory = open();
    Log log = log(directory);
    log.appendAsLeader(TestBatches.of(1, "a"), 0);
    log.flush();
    Thread deletion = new Thread(() -> directory.checkpoints().forget(ID.topicPartition()));

    directory
        .checkpoints()
        .writeRecoveryPoints(() -> {
          deletion.start();
          Patience.await(
              "the deletion has ended or waits",
              () -> !deletion.isAlive() || deletion.getState() == Thread.State.BLOCKED);
          return List.of(log);
        });
    deletion.join();

    assertThat(directory.stateOf(ID.topicPartition(), false).recoveryPoint()).isZero();
  }

  @Test
  void removesADeletedPartitionAfterItsDelay() {
    LogDirectory directory = open();
    Log log = log(directory);
    log.appendAsLeader(TestBatches.of(1, "a"), 0);
    log.flush();
    directory.checkpoints().writeRecoveryPoints(() -> List.of(log));

    directory.delete(log);

    assertThat(directory.partitions()).isEmpty();
    assertThat(directory.stateOf(ID.topicPartition(), false).recoveryPoint()).isZero();
    assertThat(directory.removeDeleted()).isZero();
    clock.advanceMs(60_000);
    assertThat(directory.removeDeleted()).isOne();
    assertThat(disk.files()).noneMatch(file -> file.toString().contains("a-b-7"));
    assertThat(log(directory).view().logEndOffset()).isZero();
  }

  @Test
  void aPartitionCanBeDeletedRepeatedlyWithinOneMillisecond() {
    LogDirectory directory = open();
    for (int i = 0; i < 4; i++) {
      Log log = log(directory);
      log.appendAsLeader(TestBatches.of(1, "a"), 0);
      directory.delete(log);
    }

    clock.advanceMs(60_000);
    assertThat(directory.removeDeleted()).isEqualTo(4);
  }

  /** Records that are appended after a truncation must not count as flushed after a crash. */
  @Test
  void truncationsLowerTheStoredRecoveryPoints() throws Exception {
    LogDirectory directory = open();
    Log log = log(directory);
    log.appendAsLeader(TestBatches.of(1, "a"), 0);
    log.appendAsLeader(TestBatches.of(1, "b"), 0);
    log.flush();
    directory.checkpoints().writeRecoveryPoints(() -> List.of(log));
    log.truncateTo(1);
    directory.checkpoints().writeTruncations(List.of(log));
    assertThat(text("recovery-point-offset-checkpoint")).contains("a-b 7 1");
  }

  /** Each write costs as much as the directory has partitions. */
  @Test
  void deletedPartitionsLeaveTheCheckpointsWithTheNextWrite() throws Exception {
    LogDirectory directory = open();
    Log log = log(directory);
    log.appendAsLeader(TestBatches.of(1, "a"), 0);
    log.flush();
    directory.checkpoints().writeRecoveryPoints(() -> List.of(log));
    directory.delete(log);
    assertThat(text("recovery-point-offset-checkpoint")).contains("a-b 7 1");

    directory.checkpoints().writeRecoveryPoints(() -> List.of());
    assertThat(text("recovery-point-offset-checkpoint")).doesNotContain("a-b");
  }

  @Test
  void aNewPartitionInheritsNoCheckpointEvenIfTheProcessEnds() throws Exception {
    LogDirectory directory = open();
    Log log = log(directory);
    log.appendAsLeader(TestBatches.of(1, "a", "b"), 0);
    log.flush();
    directory.checkpoints().writeRecoveryPoints(() -> List.of(log));
    directory.delete(log);
    directory.close();

    LogDirectory next = open();
    assertThat(next.stateOf(ID.topicPartition(), false).recoveryPoint()).isZero();
    assertThat(text("recovery-point-offset-checkpoint")).doesNotContain("a-b");
    log(next).close();
    next.close();
    assertThat(open().stateOf(ID.topicPartition(), false).recoveryPoint()).isZero();
  }

  @Test
  void aPartitionWithALongTopicNameCanBeDeletedRepeatedly(@TempDir Path real) {
    TopicIdPartition longest = new TopicIdPartition(new TopicId(1, 2), "l".repeat(249), 99_999);
    LogDirectory directory =
        TestLogDirectories.openAll(NioDisk.INSTANCE, List.of(real), NODE, ids, clock).get(0);
    for (int life = 0; life < 2; life++) {
      directory.delete(
          Log.open(
              NioDisk.INSTANCE,
              directory.pathOf(longest.topicPartition()),
              longest,
              LogConfig.defaults(),
              clock,
              OpenState.UNKNOWN));
      assertThat(directory.partitions()).isEmpty();
    }
    clock.advanceMs(60_000);
    assertThat(directory.removeDeleted()).isEqualTo(2);
    directory.close();
  }

  @Test
  void otherDirectoriesOfKafkaAreNotPartitions() throws IOException {
    String hash = ".0123456789abcdef0123456789abcdef";
    disk.createDirectories(DATA.resolve("a-1" + hash + "-stray"));
    disk.createDirectories(DATA.resolve("a-2" + hash + "-delete").resolve("below"));
    disk.createDirectories(DATA.resolve("a-3" + hash + "-future"));
    disk.createDirectories(DATA.resolve("do-not-delete"));
    disk.put(
        DATA.resolve("a-4" + hash + "-delete/partition.metadata"),
        "version: 0\ntopic_id: 2gFHTdPpQb6UUezXATQ1Cw".getBytes(StandardCharsets.UTF_8));

    LogDirectory directory = open();
    assertThat(directory.partitions()).isEmpty();
    assertThat(directory.removeDeleted()).isOne();
    directory.removeStrays(0);
    assertThat(disk.list(DATA).stream().filter(Disk.Entry::directory).map(Disk.Entry::name))
        .containsExactlyInAnyOrder(
            "a-1" + hash + "-stray",
            "a-3" + hash + "-future",
            "a-4" + hash + "-delete",
            "do-not-delete");
  }

  @Test
  void anIncompleteCopyIsRemovedAndItsPartitionKnown() {
    Path copy = DATA.resolve("a-b-0.0123456789abcdef0123456789abcdef19b-future");
    disk.createDirectories(copy);

    LogDirectory directory = open();
    assertThat(directory.interruptedMoves()).containsExactly(new TopicPartition("a-b", 0));
    directory.settleAbandonedCopies(List.of());
    assertThat(disk.exists(copy)).isFalse();
  }

  @Test
  void independentOperationsAreAllTriedAndTheFirstFailureIsReported() {
    IndependentOperations operations = new IndependentOperations();
    assertThat(operations.attempt(() -> refuse("first"))).isFalse();
    assertThat(operations.attempt(() -> {})).isTrue();
    assertThat(operations.attempt(() -> refuse("second"))).isFalse();
    assertThatThrownBy(operations::reportFailure)
        .isInstanceOf(LogIoException.class)
        .hasMessageContaining("first");
  }

  private static void refuse(String name) {
    throw new LogIoException("remove", Path.of(name), new IOException("refused"));
  }

  @Test
  void aProbeDetectsWhetherTheDirectoryIsWritable() throws Exception {
    LogDirectory directory = open();
    directory.probe();
    disk.fullAfter(500_000);
    assertThatThrownBy(directory::probe).isInstanceOf(IOException.class);
    assertThat(disk.files()).noneMatch(file -> file.toString().contains("probe"));
  }

  @Test
  void removesDeletedPartitionsOfThePreviousProcess() {
    LogDirectory directory = open();
    directory.delete(log(directory));
    directory.close();

    assertThat(open().removeDeleted()).isOne();
  }

  @Test
  void aSubdirectoryOfAnotherUserIsLeftAlone() {
    Path foreign = DATA.resolve("lost+found");
    disk.createDirectories(foreign);
    disk.put(foreign.resolve("meta.properties"), new byte[1]);
    disk.denyAccess(file -> file.startsWith(foreign));

    assertThat(TestLogDirectories.openAll(disk, List.of(DATA), NODE, ids, clock)).hasSize(1);
  }
}
