package dev.ritsem.broker.replication.role;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Compactions;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.compaction.CleanerLimits;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.PurgeMark;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Followers of leaders whose compaction has removed tombstones and transaction markers. */
class PurgedLogReplicationTest {

  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(7, 7), "topic", 0);
  private static final Path DIRECTORY = Path.of("/data/topic-0");
  private static final LogConfig CONFIG =
      LogConfig.defaults().with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
  private static final int ALL = 1_000;

  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final Replica leader = new Replica();
  private final Replica follower = new Replica();

  @Test
  void aFollowerThatHasMissedAPurgedTombstoneStartsOver() {
    missTombstone();
    leader.purge();

    follower.follow(leader, ALL);

    assertThat(follower.keys()).containsExactly("kept");
    assertThat(follower.log.integrity().takeAsideDirectories()).isNotEmpty();
    assertThat(follower.log.integrity().isSuspect()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaderThatHasCopiedAGapDoesNotVouchForUncommittedRecordsInIt(boolean isSuspect) {
    Replica original = new Replica();
    original.put("kept", "0");
    follower.follow(original, ALL);
    follower.log.appendAsLeader(TestBatches.of(clock.nowMs(), "abandoned"), 0);
    original.epoch = 1;
    original.put("replaced", "1");
    original.put("replaced", "2");
    original.purge();
    leader.follow(original, ALL);
    if (isSuspect) {
      leader.log.integrity().suspect(1);
    }

    follower.follow(leader, ALL);

    assertThat(follower.read(0)).isEqualTo(leader.read(0));
    assertThat(follower.log.integrity().takeAsideDirectories()).hasSize(1);
  }

  @Test
  void aFollowerThatHasMissedAPurgedMarkerStartsOver() {
    leader.append(Batches.transactional(5, 0, 0, "aborted").buffer());
    follower.follow(leader, ALL);
    leader.append(
        BatchBuilder.endTransaction(ControlRecordType.ABORT, 0, 5, (short) 0, clock.nowMs()));
    clock.advanceMs(CONFIG.producerIdExpirationMs());
    leader.log.producers().expire(/* isCrowded= */ false);
    leader.put("kept", "value");
    // A marker gets its delete horizon only after its records are removed.
    leader.purge();
    leader.purge();

    follower.follow(leader, ALL);

    assertThat(follower.log.view().lastStableOffset()).isEqualTo(leader.log.highWatermark());
    assertThat(follower.keys()).containsExactly("kept");
  }

  @Test
  void aFollowerThatHasAllPurgedTombstonesContinues() {
    missTombstone();
    follower.follow(leader, 1);
    leader.purge();

    follower.follow(leader, ALL);

    assertThat(follower.keys()).containsExactly("kept");
    assertThat(follower.log.integrity().takeAsideDirectories()).isEmpty();
  }

  @Test
  void aReplicaThatStartsOverCannotLeadUntilItHasItsRecordsBack() {
    missTombstone();
    leader.purge();

    follower.follow(leader, 1);

    assertThat(follower.log.integrity().isShort()).isTrue();
  }

  @Test
  void aNewReplicaLosesNothingWhenItsCopyStartsOver() {
    leader.put("first", "value");
    missTombstone();
    follower.follow(leader, ALL);
    leader.purge();
    follower.purge();
    Replica partial = new Replica();
    partial.follow(leader, 2);
    assertThat(partial.keys()).containsExactly("first");

    partial.follow(follower, 1);

    assertThat(partial.keys()).isEmpty();
    assertThat(partial.log.integrity().isShort()).isFalse();
  }

  @Test
  void aCopyInheritsTheMark() {
    missTombstone();
    leader.purge();
    Replica copy = new Replica();
    copy.follow(leader, ALL);
    copy.restart();

    follower.follow(copy, ALL);

    assertThat(follower.keys()).containsExactly("kept");
  }

  @Test
  void aCopyContinuesAfterARestartAndFromAnotherCopy() {
    leader.put("first", "value");
    missTombstone();
    leader.purge();
    Replica complete = new Replica();
    complete.follow(leader, ALL);
    Replica partial = new Replica();
    partial.follow(leader, 2);
    assertThat(partial.keys()).containsExactly("first");

    partial.restart();
    partial.follow(complete, ALL);

    assertThat(partial.keys()).containsExactly("first", "kept");
    assertThat(partial.log.integrity().takeAsideDirectories()).isEmpty();
  }

  /** The copy has the value from the second leader, whose tombstone the first one has purged. */
  @Test
  void aCopyThatWasContinuedFromAnotherLeaderIsNotResumed() {
    leader.put("first", "value");
    missTombstone();
    follower.follow(leader, ALL);
    leader.purge();
    Replica partial = new Replica();
    partial.follow(leader, 2);
    partial.follow(follower, 2);
    assertThat(partial.keys()).containsExactly("deleted", "first");

    partial.follow(leader, ALL);

    assertThat(partial.keys()).containsExactly("first", "kept");
  }

  @Test
  void aLostOrAmbiguousMarkIsDerivedFromTheRecords() {
    missTombstone();
    leader.purge();
    PurgeMark stored = leader.log.view().purgeMark();

    leader.disk.files().stream()
        .filter(file -> file.toString().endsWith(".purged"))
        .forEach(leader.disk::lose);
    leader.restart();
    assertThat(leader.log.view().purgeMark().offset()).isEqualTo(stored.offset());
    leader.disk.put(DIRECTORY.resolve("0-0.purged"), new byte[0]);
    leader.restart();
    assertThat(leader.log.view().purgeMark().offset()).isEqualTo(stored.offset());

    follower.follow(leader, ALL);
    assertThat(follower.keys()).containsExactly("kept");
  }

  @Test
  void aCrashNeverSeparatesAPurgeFromItsMark() {
    missTombstone();
    List<SimulatedDisk> moments = new ArrayList<>();
    leader.log.flush();
    LogManifest manifest = leader.log.integrity().manifest();
    leader.disk.beforeChange(() -> moments.add(leader.disk.copy()));
    leader.purge();

    for (SimulatedDisk disk : moments) {
      Replica restarted = new Replica(disk, OpenState.UNKNOWN.with(manifest, 0));
      Replica restored = new Replica(follower.disk.copy(), OpenState.UNKNOWN);
      restored.follow(restarted, ALL);
      assertThat(restored.keys()).containsExactly("kept");
    }
  }

  /** Replicas that compact independently, and one that lags and changes between them. */
  @Test
  void afterAnyHistoryDeletedKeysStayDeleted() {
    Seeds.forEach(
        PurgedLogReplicationTest.class,
        20,
        seed -> {
          var random = Seeds.random(seed);
          List<Replica> complete = List.of(new Replica(), new Replica());
          Replica lagging = new Replica();
          Set<String> keys = new TreeSet<>();
          for (int step = 0; step < 40; step++) {
            String key = "key-" + random.nextInt(6);
            boolean deletes = keys.remove(key);
            if (!deletes) {
              keys.add(key);
            }
            complete.get(0).put(key, deletes ? null : "value");
            complete.get(1).follow(complete.get(0), ALL);
            if (random.nextInt(4) == 0) {
              complete.get(random.nextInt(2)).purge();
            }
            lagging.follow(complete.get(random.nextInt(2)), random.nextInt(3));
          }
          lagging.follow(complete.get(0), ALL);
          assertThat(lagging.keys()).isEqualTo(keys);
        });
  }

  /** The follower has a value, and only the leader has its tombstone. */
  private void missTombstone() {
    leader.put("deleted", "value");
    follower.follow(leader, ALL);
    leader.put("deleted", null);
    leader.put("kept", "value");
  }

  private final class Replica {
    int epoch;
    private final SimulatedDisk disk;
    private Log log;

    Replica() {
      this(new SimulatedDisk(), OpenState.UNKNOWN);
    }

    Replica(SimulatedDisk disk, OpenState state) {
      this.disk = disk;
      this.log = Log.open(disk, DIRECTORY, ID, CONFIG, clock, state);
    }

    void restart() {
      log.flush();
      disk.killProcess();
      log =
          Log.open(
              disk,
              DIRECTORY,
              ID,
              CONFIG,
              clock,
              new OpenState(false, log.recoveryPoint(), 0, log.highWatermark())
                  .with(log.integrity().manifest(), 0));
    }

    void put(String key, @Nullable String value) {
      try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
        builder.append(
            clock.nowMs(),
            UTF_8.encode(key),
            value == null ? null : UTF_8.encode(value),
            List.of());
        append(builder.build());
      }
    }

    void append(ByteBuffer batch) {
      log.appendAsLeader(TestBatches.validated(batch, clock.nowMs()), epoch);
      log.advanceHighWatermark(Long.MAX_VALUE);
    }

    /** The first compaction sets the delete horizons, and the second one comes after them. */
    void purge() {
      log.roll();
      log.flush();
      compact();
      clock.advanceMs(CONFIG.deleteRetentionMs());
      compact();
    }

    private void compact() {
      LogCompaction compaction =
          LogCompaction.begin(
              log,
              log.cleaning().candidate(0),
              new CleanerLimits(1 << 12, 0.9, 4096, 1 << 20),
              /* deletionsExpire= */ true);
      Compactions.finish(compaction);
    }

    /** Fetches one batch at a time, until the end of the log or this many responses. */
    void follow(Replica source, int responsesMax) {
      RecordingOwner owner = new RecordingOwner();
      FollowerLink link = new FollowerLink();
      FollowerRole following =
          new FollowerRole(log, new LeaderEpoch(1), CONFIG, 1, owner, role -> link);
      following.connectionChanged(true);
      boolean hasMore = true;
      for (int responses = 0; hasMore && responses < responsesMax; responses++) {
        FollowerFetchResponse response =
            FollowerLink.responseTo(Objects.requireNonNull(link.take()), source.log.view(), 1);
        following.responded(response);
        response.payload().release();
        Runnable truncation = owner.takeTruncation();
        if (truncation != null) {
          truncation.run();
          following.truncated();
        }
        hasMore = response.endsFetch();
      }
    }

    /** The keys that have a value. */
    Set<String> keys() {
      Set<String> keys = new TreeSet<>();
      for (long offset = 0; offset < log.view().logEndOffset(); ) {
        for (RecordBatch batch : BatchIterator.over(read(offset))) {
          offset = batch.nextOffset();
          for (LogRecord record : RecordIterator.toList(batch)) {
            String key = UTF_8.decode(Objects.requireNonNull(record.key())).toString();
            if (record.value() == null) {
              keys.remove(key);
            } else {
              keys.add(key);
            }
          }
        }
      }
      return keys;
    }

    private ByteBuffer read(long offset) {
      RecordsSlice records = log.view().read(offset, 1 << 20, true, Long.MAX_VALUE).records();
      try {
        return records.toByteBuffer();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } finally {
        records.release();
      }
    }
  }
}
