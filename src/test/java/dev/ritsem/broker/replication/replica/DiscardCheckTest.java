package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiscardCheckTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(7, 7), "topic", 0);
  private static final Path DIRECTORY = Path.of("/data/topic-0");
  private static final OffsetRange GIVEN_UP = new OffsetRange(1, 3);
  private static final BrokerId FOLLOWER = new BrokerId(2);
  private static final FollowerFetchResponse UNVERIFIABLE =
      new FollowerFetchResponse.Unverifiable(ID.topicId(), 0, 0);

  private final SimulatedDisk disk = new SimulatedDisk();
  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final Log log =
      Log.open(disk, DIRECTORY, ID, LogConfig.defaults(), clock, OpenState.UNKNOWN);
  private final Queue<Runnable> reads = new ArrayDeque<>();
  private final PeerReads peerReads =
      new PeerReads(() -> CompletableFuture.completedStage(reads::add));

  @BeforeEach
  void writeFourDamagedSegments() throws IOException {
    for (long offset = 0; offset < 4; offset++) {
      log.appendAsLeader(TestBatches.of(clock.nowMs(), "value"), 0);
      log.roll();
      disk.corrupt(
          LogFileNames.file(DIRECTORY, offset, LogFileNames.LOG), RecordBatch.HEADER_BYTES);
    }
  }

  @Test
  void findsTheDamageInTheFollowersRecordsAndReadsNoOthers() {
    DiscardCheck check = DiscardCheck.begin(log, GIVEN_UP, peerReads);
    assertThat(check.isDone()).isFalse();

    runReads();

    assertThat(check.isDone()).isTrue();
    assertThat(log.integrity().damage())
        .containsExactly(new OffsetRange(1, 2), new OffsetRange(2, 3));
    assertThat(check.covers(log, GIVEN_UP)).isTrue();
    assertThat(check.covers(log, new OffsetRange(0, 3))).isFalse();
    assertThat(check.covers(log, new OffsetRange(1, 4))).isFalse();
  }

  @Test
  void aCheckThatCannotOpenAFileCoversNothing() {
    DiscardCheck check = DiscardCheck.begin(log, GIVEN_UP, peerReads);
    disk.refuseOpen(true);

    runReads();

    assertThat(check.isDone()).isFalse();
    assertThat(check.covers(log, GIVEN_UP)).isFalse();
  }

  @Test
  void aCancelledCheckReadsNoFurther() {
    DiscardCheck.begin(log, GIVEN_UP, peerReads).cancel();

    runReads();

    assertThat(log.integrity().damage()).isEmpty();
  }

  @Test
  void theCheckOfAFollowerEndsWhenItNoLongerHasToDiscardRecords() {
    DiscardGate gate = new DiscardGate(peerReads);
    assertThat(gate.allows(FOLLOWER, log, request(1, 3), UNVERIFIABLE)).isFalse();

    assertThat(
            gate.allows(
                FOLLOWER,
                log,
                request(1, 1),
                new FollowerFetchResponse.StreamEnded(ID.topicId(), 0, 0)))
        .isTrue();
    runReads();

    assertThat(log.integrity().damage()).isEmpty();
  }

  @Test
  void aCheckOfOtherOffsetsReplacesThatOfTheFollower() {
    DiscardGate gate = new DiscardGate(peerReads);
    assertThat(gate.allows(FOLLOWER, log, request(0, 1), UNVERIFIABLE)).isFalse();

    assertThat(gate.allows(FOLLOWER, log, request(2, 3), UNVERIFIABLE)).isFalse();
    runReads();

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(2, 3));
  }

  private static FollowerFetchRequest request(long highWatermark, long fetchOffset) {
    return new FollowerFetchRequest(ID.topicId(), 0, 0, fetchOffset, 0, highWatermark, 100);
  }

  private void runReads() {
    while (!reads.isEmpty()) {
      reads.remove().run();
    }
  }
}
