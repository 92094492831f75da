package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.DirectoryThreads;
import dev.ritsem.broker.log.ActiveFile;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.log.directory.LogMove;
import dev.ritsem.broker.log.directory.PartitionDirectory;
import dev.ritsem.broker.log.directory.TestLogDirectories;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.StoredTopicId;
import dev.ritsem.broker.metadata.image.ClusterEvent.ClusterFormatted;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaHandles;
import dev.ritsem.broker.replication.replica.ReplicaState;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node makes of partitions that lie in its log directory when it starts. */
class ReplicaDirectoryTest {
  private static final BrokerId SELF = new BrokerId(1);
  private static final BrokerId OTHER = new BrokerId(2);
  private static final TopicId OLD = new TopicId(1, 1);
  private static final TopicId NEW = new TopicId(2, 2);
  private static final TopicPartition NAME = new TopicPartition("topic", 0);
  private static final long DAY_MS = 86_400_000L;
  private static final Path METADATA = Path.of("/data/topic-0/partition.metadata");
  private static final ReplicaState FOLLOWER =
      new ReplicaState(new ReplicaState.Follower(new LeaderEpoch(3), OTHER), 3, 0);

  private final SimulatedDisk disk = new SimulatedDisk();
  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final IdSource ids = IdSource.from(Seeds.random(2));

  @Test
  void aReplicaFindsItsLogAfterARestart() {
    before(OLD);
    ReplicaDirectory home = home();
    assertThat(home.holds(new TopicIdPartition(OLD, NAME))).isTrue();
    assertThat(home.holds(new TopicIdPartition(NEW, NAME))).isFalse();
    assertThat(open(home, OLD).view().logEndOffset()).isEqualTo(1);
  }

  @Test
  void topicsTakeTurnsInOpeningTheirLogs() {
    assertAnotherLogIsSecond(i -> new TopicIdPartition(OLD, "many", i));
  }

  @Test
  void manyTopicsWithOnePrefixShareATurn() {
    assertAnotherLogIsSecond(i -> new TopicIdPartition(new TopicId(9, i), "many" + i, 0));
  }

  @Test
  void manyTopicsWithOnePrefixShareATurnInReadsForFollowers() {
    Queue<Runnable> tasks = new ArrayDeque<>();
    ReplicaDirectory home =
        new ReplicaDirectory(
            directory(disk, "/data"),
            disk,
            clock,
            DirectoryThreads.ALL,
            FairExecutor.inOrder(tasks::add),
            List.of(),
            false);
    Set<String> read = new HashSet<>();
    for (String topic : List.of("many1", "many2", "many3", "other")) {
      home.reads(topic).execute(() -> read.add(topic));
    }

    tasks.remove().run();
    tasks.remove().run();

    assertThat(read).containsOnly("many1", "other");
  }

  private void assertAnotherLogIsSecond(IntFunction<TopicIdPartition> many) {
    Queue<Runnable> tasks = new ArrayDeque<>();
    ReplicaDirectory home =
        new ReplicaDirectory(
            directory(disk, "/data"),
            disk,
            clock,
            DirectoryThreads.ALL,
            FairExecutor.inOrder(tasks::add),
            List.of(),
            false);
    Function<TopicIdPartition, CompletionStage<Log>> open =
        id ->
            home.open(
                new ReplicaHandle(
                    id,
                    LogConfig.defaults(),
                    home,
                    LeadershipLease.ALWAYS,
                    BrokerTopicMetrics.ofAllTopics()),
                ReplicaState.INITIAL);
    for (int i = 0; i < 10; i++) {
      var _ = open.apply(many.apply(i));
    }
    CompletionStage<Log> other = open.apply(new TopicIdPartition(NEW, NAME));

    tasks.remove().run();
    tasks.remove().run();

    assertThat(other).isCompleted();
  }

  @Test
  void aRecreatedTopicBeginsEmptyAndIsNotDeletedWithTheOldOne() {
    before(OLD);
    ReplicaDirectory home = home();
    PartitionDirectory stray = home.found().iterator().next();

    Log begun = open(home, NEW);
    assertThat(begun.view().logEndOffset()).isZero();
    begun.appendAsLeader(Batches.of("new"), 0);
    home.setAsideLater(stray).toCompletableFuture().join();
    begun.close();

    assertThat(open(home, NEW).view().logEndOffset()).isEqualTo(1);
  }

  @Test
  void aTopicIsUndeletedAlthoughItsSuccessorHasLeftFilesThatCouldNotBeRead() {
    before(OLD);
    ReplicaDirectory home = home();
    home.moveToTrash(new TopicIdPartition(OLD, NAME), null, true);
    disk.beforeOpen(() -> disk.refuseOpen(!disk.filesBelow(Path.of("/data/topic-0")).isEmpty()));
    assertThatThrownBy(() -> open(home, NEW)).hasMessageContaining("Too many open files");
    disk.beforeOpen(() -> {});
    disk.refuseOpen(false);
    home.moveToTrash(new TopicIdPartition(NEW, NAME), null, false);

    assertThat(open(home, OLD).view().logEndOffset()).isEqualTo(1);
  }

  @Test
  void aRecreatedTopicInheritsNoOffsetsFromFilesThatAreAlreadyGone() {
    before(OLD);
    ReplicaDirectory home = home();
    disk.loseDirectory(Path.of("/data/topic-0"));

    assertThat(open(home, NEW).integrity().isShort()).isFalse();
  }

  @Test
  void filesThatAFailedReplicaHasLeftDoNotBlockANewTopicOfItsName() {
    ReplicaDirectory home = home();
    Log left = open(home, OLD);
    left.appendAsLeader(Batches.of("old"), 0);
    left.abandon();

    assertThat(open(home, NEW).view().logEndOffset()).isZero();
  }

  @Test
  void filesOfAnotherTopicAreSetAsideAndRemovedMuchLater() throws IOException {
    before(OLD);
    open(home(), NEW).close();
    Path stray = stray();
    assertThat(disk.files()).anyMatch(file -> file.startsWith(stray));

    clock.advanceMs(DAY_MS - 1);
    disk.killProcess();
    home().removeDeleted(List.of(), DAY_MS);
    assertThat(stray()).as("after a restart").isEqualTo(stray);

    clock.advanceMs(1);
    disk.killProcess();
    ReplicaDirectory later = home();
    later.removeDeleted(List.of(), -1);
    assertThat(stray()).as("kept forever").isEqualTo(stray);
    later.removeDeleted(List.of(), DAY_MS);
    assertThat(disk.exists(stray)).isFalse();
  }

  @Test
  void filesThatKafkaHasWrittenAreNeverRemoved() throws IOException {
    before(OLD);
    disk.put(METADATA, withoutChecksum(ids.nextTopicId()));
    open(home(), NEW).close();

    clock.advanceMs(1000 * DAY_MS);
    disk.killProcess();
    home().removeDeleted(List.of(), 0);
    Path stray = stray();
    assertThat(disk.files()).anyMatch(file -> file.startsWith(stray));
  }

  private Path stray() throws IOException {
    return disk.list(Path.of("/data")).stream()
        .filter(entry -> entry.name().endsWith("-stray"))
        .map(Disk.Entry::path)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aReplicaWithTwoLogsIsNotOpened() {
    before(OLD);
    open(home("/other"), OLD).close();
    disk.killProcess();
    TopicIdPartition id = new TopicIdPartition(OLD, NAME);
    ReplicaDirectory home =
        new LogDirectoryPlacement(SELF, List.of(home(), home("/other")), path -> false).place(id);

    assertThat(home.takeClosed(id)).isNull();
    assertThatThrownBy(() -> open(home, OLD))
        .rootCause()
        .hasMessageContaining("/other/topic-0 is a log of the same replica");
  }

  @Test
  void theDirectoryOfTheSecondLogIsNotMarkedAsClean() {
    before(OLD);
    open(home("/other"), OLD).close();
    disk.killProcess();
    ReplicaDirectory other = home("/other");
    new LogDirectoryPlacement(SELF, List.of(home(), other), path -> false)
        .place(new TopicIdPartition(OLD, NAME));

    other.close(List.of(), /* allClosed= */ true, 1);

    assertThat(disk.files()).doesNotContain(Path.of("/other/.kafka_cleanshutdown"));
  }

  @Test
  void aLogThatIsMovedIntoThePlaceOfADeletedOneKeepsItsRecords() {
    before(OLD);
    ReplicaDirectory home = home();
    ReplicaDirectory other = home("/other");
    home.delete(open(home, OLD));
    Log log = open(other, NEW);
    log.appendAsLeader(Batches.of("new"), 0);
    LogMove move = other.beginMove(log, home);
    log.close();

    assertThat(other.completeMove(move, home)).isTrue();
    assertThat(open(home, NEW).view().logEndOffset()).isEqualTo(1);
  }

  @Test
  void theCopyOfALogThatVanishesDuringItsMoveIsSetAside() {
    ReplicaDirectory from = home("/other");
    ReplicaDirectory home = home();
    Log log = open(from, NEW);
    log.appendAsLeader(Batches.of("new"), 0);
    LogMove move = from.beginMove(log, home);
    move.step();
    log.close();
    disk.loseDirectory(log.directory());

    assertThat(from.completeMove(move, home)).isFalse();

    home.removeDeleted(List.of(), -1);
    assertThat(disk.filesBelow(home.path())).anyMatch(file -> file.toString().contains("-stray/0"));
  }

  @Test
  void aMoveCountsOnceTheOriginalIsGone() {
    ReplicaDirectory from = home("/other");
    ReplicaDirectory home = home();
    Log log = open(from, NEW);
    log.appendAsLeader(Batches.of("new"), 0);
    LogMove move = from.beginMove(log, home);
    log.close();
    disk.beforeChange(() -> disk.refuseForce(!disk.exists(log.directory())));
    disk.beforeForce(() -> disk.refuseForce(!disk.exists(log.directory())));

    assertThat(from.completeMove(move, home)).isTrue();

    disk.beforeChange(() -> {});
    disk.beforeForce(() -> {});
    disk.refuseForce(false);
    assertThat(open(home, NEW).view().logEndOffset()).isEqualTo(1);
  }

  @Test
  void aCopyThatCannotBeCompletedIsRemoved() throws IOException {
    FaultyDisk full = new FaultyDisk(disk);
    ReplicaDirectory home = home("/data");
    ReplicaDirectory from =
        new ReplicaDirectory(
            directory(disk, "/other"),
            full.disk(),
            clock,
            DirectoryThreads.ALL,
            FairExecutor.inOrder(Runnable::run),
            List.of(),
            false);
    Log log = open(from, NEW);
    log.appendAsLeader(Batches.of("new"), 0);
    LogMove move = from.beginMove(log, home);
    log.close();
    full.refuseBelow("-future", "open");

    assertThat(from.completeMove(move, home)).isFalse();
    full.refuseNothing();
    home.removeDeleted(List.of(), -1);
    assertThat(disk.list(Path.of("/data"))).noneMatch(Disk.Entry::directory);
    assertThat(open(from, NEW).view().logEndOffset()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplicaThatArrivesDoesNotMissTheRecordsOfAnEarlierOne(boolean arrives) {
    LogManifest earlier =
        new LogManifest(0, 0, 543, 0, List.of(), List.of(), List.of(), LogManifest.NO_REPLAY);
    ReplicaDirectory home = home();
    if (arrives) {
      home.arrives(new TopicIdPartition(OLD, NAME));
    }

    Log log = open(home, OLD, new ReplicaState(FOLLOWER.role(), 3, earlier));

    assertThat(log.integrity().isShort()).isEqualTo(!arrives);
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, true"})
  void aFailedLogMissesOnlyRecordsThatItMayHaveConfirmed(long flushMessages, boolean isShort) {
    ReplicaDirectory home = home();
    ReplicaHandle replica = handle(home, OLD);
    Log failed = home.open(replica, FOLLOWER).toCompletableFuture().join();
    ReplicaHandles.opened(replica, failed);
    failed.reconfigure(failed.config().with(TopicSettings.FLUSH_MESSAGES, flushMessages));
    failed.appendAsLeader(Batches.of("unflushed"), 3);
    disk.put(failed.directory().resolve("00000000000000000000.log"), new byte[0]);
    home.recoverNext(replica);

    assertThat(open(home, OLD, FOLLOWER).integrity().isShort()).isEqualTo(isShort);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplicaThatArrivesLosesNothingWithTheLogOfAnEarlierOne(boolean hasFollowed) {
    before(OLD);
    disk.put(
        Path.of("/data/replication-offset-checkpoint"),
        "0\n1\ntopic 0 1\n".getBytes(StandardCharsets.UTF_8));
    ReplicaDirectory home = home();
    home.arrives(new TopicIdPartition(OLD, NAME));
    Log log = open(home, OLD, FOLLOWER);
    assertThat(log.highWatermark()).isOne();
    if (hasFollowed) {
      log.advanceHighWatermark(1);
    }

    log.setAsideAll();

    assertThat(log.integrity().isShort()).isEqualTo(hasFollowed);
  }

  @Test
  void aFailedTruncationIsNoLossOfRecords() {
    ReplicaDirectory home = home();
    ReplicaHandle replica = handle(home, OLD);
    Log failed = home.open(replica, FOLLOWER).toCompletableFuture().join();
    ReplicaHandles.opened(replica, failed);
    failed.appendAsLeader(Batches.of("kept"), 3);
    failed.appendAsLeader(Batches.of("kept"), 3);
    failed.roll();
    failed.appendAsLeader(Batches.of("abandoned"), 3);
    disk.refuseForce(true);
    assertThatThrownBy(() -> failed.truncateTo(2)).isInstanceOf(BrokenLogException.class);
    disk.refuseForce(false);
    home.recoverNext(replica);

    Log log = open(home, OLD, FOLLOWER);

    assertThat(log.view().logEndOffset()).isEqualTo(2);
    assertThat(log.integrity().isShort()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestoredDirectoryOfADeletedTopicIsSetAside(boolean wasIdle) throws IOException {
    before(OLD);
    SimulatedDisk backup = disk.copy();
    disk.loseDirectory(Path.of("/data/topic-0"));
    ReplicaDirectory home = home();
    ReplicaHandle replica = handle(home, NEW);
    Log log = home.open(replica, FOLLOWER).toCompletableFuture().join();
    ReplicaHandles.opened(replica, log);
    if (wasIdle) {
      log.footprint().closeIdleFiles();
      log.footprint().closeIdleFiles();
    }
    disk.restore(backup, log.directory());
    log.integrity().journaled(log.integrity().manifest().withGeneration(9));
    assertThat(ActiveFile.looksUnchanged(log)).isFalse();

    assertThatThrownBy(
            () -> {
              log.appendAsLeader(Batches.of("a new one"), 3);
              log.roll();
            })
        .isInstanceOf(BrokenLogException.class);
    home.recoverNext(replica);

    assertThat(open(home, NEW, FOLLOWER).view().logEndOffset()).isEqualTo(wasIdle ? 0 : 1);
    Path segment = Path.of("00000000000000000000.log");
    assertThat(disk.content(stray().resolve(segment)))
        .isEqualTo(backup.content(log.directory().resolve(segment)));
  }

  @Test
  void anIdleLogServesNoRecordOfARestoredDirectoryOfADeletedTopic() throws IOException {
    before(OLD);
    SimulatedDisk backup = disk.copy();
    disk.loseDirectory(Path.of("/data/topic-0"));
    Log log = open(home(), NEW, FOLLOWER);
    log.appendAsLeader(Batches.of("new"), 0);
    log.footprint().closeIdleFiles();
    log.footprint().closeIdleFiles();

    disk.loseDirectory(log.directory());
    disk.restore(backup, log.directory());

    assertThatThrownBy(() -> log.view().read(0, 1_000, true, 1))
        .hasMessageContaining("replaced by that of another topic");
  }

  @Test
  void aFailedLogKnowsTheSegmentsThatItsJournalHasLost() {
    ReplicaDirectory home = home();
    ReplicaHandle replica = handle(home, OLD);
    Log failed = home.open(replica, FOLLOWER).toCompletableFuture().join();
    ReplicaHandles.opened(replica, failed);
    failed.appendAsLeader(Batches.of("closed"), 3);
    failed.roll();
    failed.appendAsLeader(Batches.of("active"), 3);
    failed.flush();
    failed.integrity().journaled(failed.integrity().manifest());
    disk.loseDirectory(failed.directory());
    home.recoverNext(replica);

    Log log = open(home, OLD, new ReplicaState(FOLLOWER.role(), 3, LogManifest.lost(0)));

    assertThat(log.view().logStartOffset()).isZero();
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, 1));
  }

  @Test
  void onlyAValidImageIdentifiesStrayPartitions() {
    before(OLD);
    ReplicaDirectory home = home();
    LogDirectoryPlacement placement = new LogDirectoryPlacement(SELF, List.of(home), path -> false);
    ClusterImage empty = ClusterImage.EMPTY.apply(new ClusterFormatted(home.clusterId()));
    ClusterImage foreign = ClusterImage.EMPTY.apply(new ClusterFormatted("another"));

    assertThat(placement.strays(home, empty)).as("metadata that were lost").isEmpty();
    assertThat(placement.strays(home, foreign.apply(created(NEW, SELF)))).isEmpty();
    assertThat(placement.strays(home, empty.apply(created(OLD, SELF)))).isEmpty();
    assertThat(placement.strays(home, empty.apply(created(NEW, SELF)))).hasSize(1);
    assertThat(placement.strays(home, empty.apply(created(OLD, OTHER))))
        .as("moved to another broker")
        .hasSize(1);
  }

  @Test
  void aRecreatedTopicTakesThePlaceOfTheOldFiles() {
    before(OLD);
    ReplicaDirectory old = home();
    LogDirectoryPlacement placement =
        new LogDirectoryPlacement(SELF, List.of(home("/other"), old), path -> false);

    assertThat(placement.place(new TopicIdPartition(NEW, NAME))).isSameAs(old);
  }

  @Test
  void aFailedDirectoryGetsNoNewReplicas() {
    ReplicaDirectory failed = home("/a");
    ReplicaDirectory sound = home("/b");
    failed.fail();
    LogDirectoryPlacement placement =
        new LogDirectoryPlacement(SELF, List.of(failed, sound), path -> false);
    for (int partition = 0; partition < 3; partition++) {
      assertThat(placement.place(new TopicIdPartition(NEW, "topic", partition))).isSameAs(sound);
    }
  }

  @Test
  void aCordonedDirectoryGetsNewReplicasOnlyIfAllAreCordoned() {
    ReplicaDirectory first = home("/a");
    ReplicaDirectory second = home("/b");
    Set<Path> cordoned = new HashSet<>(Set.of(first.path()));
    LogDirectoryPlacement placement =
        new LogDirectoryPlacement(SELF, List.of(first, second), cordoned::contains);
    placement.want(new TopicPartition("topic", 1), first);
    for (int partition = 0; partition < 3; partition++) {
      assertThat(placement.place(new TopicIdPartition(NEW, "topic", partition))).isSameAs(second);
    }

    cordoned.add(second.path());
    assertThat(placement.place(new TopicIdPartition(NEW, "topic", 3))).isSameAs(first);
  }

  @Test
  void directoriesChosenForReplicasThatNeverCameGiveWayToNewChoices() {
    ReplicaDirectory first = home("/a");
    ReplicaDirectory second = home("/b");
    LogDirectoryPlacement placement =
        new LogDirectoryPlacement(SELF, List.of(first, second), path -> false);
    for (int partition = 0; partition <= 10_000; partition++) {
      placement.want(new TopicPartition("topic", partition), second);
    }

    assertThat(placement.place(new TopicIdPartition(NEW, "topic", 10_000))).isSameAs(second);
    assertThat(placement.place(new TopicIdPartition(NEW, "topic", 0))).isSameAs(first);
  }

  @Test
  void aLogThatMayBeInAnOfflineDirectoryIsNotCreatedAgain() {
    ReplicaDirectory home =
        new ReplicaDirectory(
            directory(disk, "/data"),
            disk,
            clock,
            DirectoryThreads.ALL,
            FairExecutor.inOrder(Runnable::run),
            List.of(),
            true);
    assertThatThrownBy(() -> open(home, OLD, FOLLOWER)).hasMessageContaining("offline");
    assertThat(open(home, NEW, ReplicaState.INITIAL).view().logEndOffset()).isZero();
  }

  /** The empty directory is often the place of a disk that is not mounted. */
  @Test
  void theOnlyCopyIsNotReplacedByAnEmptyLogIfADirectoryWasEmptyAtAStart() {
    List<Path> paths = List.of(Path.of("/first"), Path.of("/second"));
    closeAll(openAll(paths.subList(0, 1)));
    closeAll(openAll(paths));
    List<LogDirectory> opened = openAll(paths);
    ReplicaDirectory home =
        new ReplicaDirectory(
            opened.get(0),
            disk,
            clock,
            DirectoryThreads.ALL,
            FairExecutor.inOrder(Runnable::run),
            opened.subList(1, 2),
            false);

    home.hasOnlyCopy(new TopicIdPartition(OLD, NAME), false);
    assertThatThrownBy(() -> open(home, OLD, FOLLOWER))
        .hasMessageContainingAll("/second was found empty", "mount it", "ritsem-added");
    home.hasOnlyCopy(new TopicIdPartition(OLD, NAME), true);
    assertThatThrownBy(() -> open(home, OLD, ReplicaState.INITIAL))
        .as("the journal was on the missing disk")
        .hasMessageContaining("mount it");
    // Others have the records of this one.
    assertThat(open(home, OLD, FOLLOWER).view().logEndOffset()).isZero();
    home.hasOnlyCopy(new TopicIdPartition(OLD, NAME), false);
    assertThat(open(home, OLD, FOLLOWER).view().logEndOffset()).isZero();
    closeAll(opened);

    disk.delete(Path.of("/second/ritsem-added"));
    assertThat(openAll(paths)).noneMatch(LogDirectory::wasAdded);
  }

  private List<LogDirectory> openAll(List<Path> paths) {
    return TestLogDirectories.openAll(disk, paths, SELF, IdSource.from(Seeds.random(1)), clock);
  }

  private static void closeAll(List<LogDirectory> directories) {
    directories.forEach(LogDirectory::close);
  }

  @Test
  void aDamagedTopicIdWithoutAChecksumCostsNoRecords() {
    Seeds.forEach(
        ReplicaDirectoryTest.class,
        200,
        seed -> {
          Random random = Seeds.random(seed);
          TopicId id = IdSource.from(random).nextTopicId();
          SimulatedDisk disk = new SimulatedDisk();
          before(disk, id);
          byte[] damaged = withoutChecksum(id);
          damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
          disk.put(METADATA, damaged);

          ReplicaDirectory home = home(disk, "/data");
          LogDirectoryPlacement placement =
              new LogDirectoryPlacement(SELF, List.of(home), path -> false);
          assertThat(placement.strays(home, image(home).apply(created(id, SELF)))).isEmpty();
          PartitionDirectory found = home.found().iterator().next();
          assertThat(open(home, id, FOLLOWER).view().logEndOffset()).isEqualTo(1);
          home.setAsideLater(found).toCompletableFuture().join();
          disk.killProcess();
          assertThat(home(disk, "/data").found())
              .extracting(PartitionDirectory::topicId)
              .containsExactly(
                  Optional.of(new StoredTopicId(id, StoredTopicId.Checksum.CONFIRMED)));
        });
  }

  @Test
  void anUnconfirmedTopicIdRemovesNoFilesOfANameInUse() {
    TopicId old = ids.nextTopicId();
    TopicId living = ids.nextTopicId();
    before(old);
    disk.put(METADATA, withoutChecksum(old));
    ReplicaDirectory home = home();
    ReplicaDirectory other = home("/other");
    LogDirectoryPlacement placement =
        new LogDirectoryPlacement(SELF, List.of(other, home), path -> false);

    assertThat(placement.strays(home, image(home).apply(created(living, SELF)))).isEmpty();
    assertThat(placement.place(new TopicIdPartition(living, NAME))).isSameAs(home);
    assertThatThrownBy(() -> open(home, living, FOLLOWER))
        .hasMessageContaining("/data/topic-0")
        .hasMessageContaining("delete partition.metadata");
    assertThat(open(home, old).view().logEndOffset()).isEqualTo(1);
  }

  @Test
  void filesWithAnUnconfirmedTopicIdGoWhenTheNameIsFreeOrNewHere() {
    TopicId old = ids.nextTopicId();
    TopicId living = ids.nextTopicId();
    before(old);
    disk.put(METADATA, withoutChecksum(old));
    ReplicaDirectory home = home();
    LogDirectoryPlacement placement = new LogDirectoryPlacement(SELF, List.of(home), path -> false);

    assertThat(placement.strays(home, image(home).apply(created("another", living, SELF))))
        .hasSize(1);
    assertThat(placement.strays(home, image(home).apply(created(living, OTHER)))).hasSize(1);
    assertThat(open(home, living, ReplicaState.INITIAL).view().logEndOffset()).isZero();
  }

  @Test
  void aNewLogNamesItsTopicTwiceBeforeItHasRecords() {
    LogDirectory directory = directory(disk, "/data");
    disk.createDirectories(Path.of("/data/ritsem-decisions"));
    open(
            new ReplicaDirectory(
                directory,
                disk,
                clock,
                DirectoryThreads.ALL,
                FairExecutor.inOrder(Runnable::run),
                List.of(),
                false),
            OLD)
        .appendAsLeader(Batches.of("first"), 0);
    disk.killProcess();
    disk.lose(METADATA);

    assertThat(open(home(), OLD).view().logEndOffset()).isEqualTo(1);
  }

  @Test
  void filesWithoutRecordsAndWithAnUnclearTopicIdAreSetAside() {
    disk.createDirectories(Objects.requireNonNull(METADATA.getParent()));
    directory(disk, "/data").close();
    disk.put(METADATA, withoutChecksum(new TopicId(-1, -1)));
    disk.createDirectories(Path.of("/data/ritsem-decisions"));

    assertThat(open(home(), OLD, FOLLOWER).view().logEndOffset()).isZero();
  }

  @Test
  void filesThatNameNoTopicBelongToAReplicaOnlyIfItHadARoleHere() {
    assertThat(openUnnamed(OLD, FOLLOWER).view().logEndOffset()).isEqualTo(1);
    assertThat(openUnnamed(NEW, ReplicaState.INITIAL).view().logEndOffset()).isZero();
  }

  @Test
  void aSecondCrashDoesNotHideALossThatOnlyTheCheckpointsShow() {
    before(OLD);
    disk.put(Path.of("/data/topic-0/00000000000000000000.log"), new byte[0]);
    ReplicaDirectory home = home();
    Log log = open(home, OLD, FOLLOWER);
    assertThat(log.integrity().lostEnd()).isNotNull();

    for (ReplicaDirectory.Checkpoint checkpoint : ReplicaDirectory.Checkpoint.values()) {
      home.write(checkpoint, () -> List.of(log));
    }
    disk.killProcess();

    assertThat(open(home(), OLD, FOLLOWER).integrity().lostEnd()).isNotNull();
  }

  @Test
  void aFailureDoesNotHideALossThatIsNotJournaledYet() {
    before(OLD);
    disk.put(Path.of("/data/topic-0/00000000000000000000.log"), new byte[0]);
    ReplicaDirectory home = home();
    ReplicaHandle replica = handle(home, OLD);
    ReplicaHandles.opened(replica, home.open(replica, FOLLOWER).toCompletableFuture().join());

    home.recoverNext(replica);

    assertThat(open(home, OLD, FOLLOWER).integrity().requiredEnd()).isOne();
  }

  /** Otherwise the broker would remain an eligible leader if it lost its journal too. */
  @Test
  void aShutdownWithAShortLogIsNotClean() {
    before(OLD);
    disk.lose(Path.of("/data/topic-0/00000000000000000000.log"));
    ReplicaDirectory home = home(disk, "/data");
    ReplicaHandle replica = handle(home, OLD);
    Log log = home.open(replica, FOLLOWER).toCompletableFuture().join();
    ReplicaHandles.opened(replica, log);
    assertThat(log.integrity().isShort()).isTrue();

    log.close();
    home.close(List.of(replica), /* allClosed= */ true, 2);

    assertThat(disk.files()).noneMatch(file -> file.endsWith(".kafka_cleanshutdown"));
  }

  private Log openUnnamed(TopicId topicId, ReplicaState decided) {
    SimulatedDisk another = new SimulatedDisk();
    before(another, OLD);
    another.put(METADATA, "version: 0\n".getBytes(StandardCharsets.UTF_8));
    return open(home(another, "/data"), topicId, decided);
  }

  private static byte[] withoutChecksum(TopicId id) {
    return "version: 0\ntopic_id: %s\n".formatted(id).getBytes(StandardCharsets.UTF_8);
  }

  private static ClusterImage image(ReplicaDirectory home) {
    return ClusterImage.EMPTY.apply(new ClusterFormatted(home.clusterId()));
  }

  private void before(TopicId topicId) {
    before(disk, topicId);
  }

  /** A life of the node in which the topic had a record. Only partition.metadata names it. */
  private void before(SimulatedDisk disk, TopicId topicId) {
    LogDirectory directory = directory(disk, "/data");
    disk.createDirectories(Path.of("/data/ritsem-decisions"));
    ReplicaDirectory home =
        new ReplicaDirectory(
            directory,
            disk,
            clock,
            DirectoryThreads.ALL,
            FairExecutor.inOrder(Runnable::run),
            List.of(),
            false);
    Log log = open(home, topicId);
    log.appendAsLeader(Batches.of("old"), 0);
    log.close();
    disk.files().stream()
        .filter(file -> file.toString().endsWith(".journaled"))
        .forEach(disk::lose);
    directory.closeCleanly(List.of(log), 1);
  }

  private static Log open(ReplicaDirectory home, TopicId topicId) {
    return open(home, topicId, ReplicaState.INITIAL);
  }

  private static Log open(ReplicaDirectory home, TopicId topicId, ReplicaState decided) {
    return home.open(handle(home, topicId), decided).toCompletableFuture().join();
  }

  private static ReplicaHandle handle(ReplicaDirectory home, TopicId topicId) {
    return new ReplicaHandle(
        new TopicIdPartition(topicId, NAME),
        LogConfig.defaults(),
        home,
        LeadershipLease.ALWAYS,
        BrokerTopicMetrics.ofAllTopics());
  }

  private ReplicaDirectory home() {
    return home("/data");
  }

  private ReplicaDirectory home(String path) {
    return home(disk, path);
  }

  private ReplicaDirectory home(SimulatedDisk disk, String path) {
    return new ReplicaDirectory(
        directory(disk, path),
        disk,
        clock,
        DirectoryThreads.ALL,
        FairExecutor.inOrder(Runnable::run),
        List.of(),
        false);
  }

  private LogDirectory directory(SimulatedDisk disk, String path) {
    return TestLogDirectories.openAll(
            disk, List.of(Path.of(path)), SELF, IdSource.from(Seeds.random(1)), clock)
        .get(0);
  }

  private static TopicCreated created(TopicId id, BrokerId holder) {
    return created("topic", id, holder);
  }

  private static TopicCreated created(String name, TopicId id, BrokerId holder) {
    List<BrokerId> replicas = List.of(holder);
    return new TopicCreated(
        new TopicImage(
            name, id, List.of(PartitionRegistration.initial(replicas, replicas)), Map.of()));
  }
}
