package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.broker.replication.role.AppendRequest;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The charge for a log's segments does not grow beyond what was admitted. */
class SegmentChargesTest extends LogFixture {
  private static final int SEGMENT_BYTES = 2_500;
  private static final int FULLY_INDEXED_BYTES = 40_000;
  private static final long MINUTE_MS = 60_000;
  private static final BrokerId FOLLOWER = new BrokerId(2);

  private final MemoryBudget budget = new MemoryBudget(1_000_000);
  private final LogMemory memory = new LogMemory(budget);

  @BeforeEach
  void rollByAge() {
    config =
        LogConfig.defaults()
            .with(TopicSettings.SEGMENT_MS, 1L)
            .with(TopicSettings.RETENTION_MS, -1L)
            .with(TopicSettings.FILE_DELETE_DELAY_MS, Long.MAX_VALUE);
    closeAndReopen();
  }

  @Test
  void laterRecordsDoNotRaiseTheChargeOfTinySegments() {
    addSegments(20, 1);
    long before = charged();

    assertThat(write("mallory", 900_000)).isTrue();

    assertThat(charged()).isEqualTo(before);
    killAndReopen();
    memory.restored(log);
    assertThat(charged()).isEqualTo(before);
  }

  @Test
  void aRollNeedsRoomForTheIndexOfTheClosedSegment() {
    addSegments(10, FULLY_INDEXED_BYTES);
    budget
        .charge("mallory", MemoryUse.PRODUCERS)
        .resize(budget.accountLimit() - charged() - 2 * SEGMENT_BYTES);
    clock.advanceMs(5);

    assertThat(write("mallory", 1)).isFalse();
  }

  @Test
  void theAccountThatWasAdmittedForASegmentPaysForIt() {
    addSegments(10, 1);
    clock.advanceMs(5);
    assertThat(write("accomplice", 1)).isTrue();
    assertThat(write("mallory", FULLY_INDEXED_BYTES)).isTrue();
    long ofMallory = budget.heaviest(1).get(0).bytes();

    log.roll();
    memory.follow(log);

    assertThat(budget.heaviest(2))
        .filteredOn(holder -> holder.owner().equals("mallory"))
        .extracting(MemoryBudget.Holder::bytes)
        .containsExactly(ofMallory);
  }

  @Test
  void anIdleLogKeepsTheChargeOfSegmentsOfAFewMegabytes() {
    addSegments(3, 2 << 20);
    long before = charged();
    log.close();

    memory.idle(Objects.requireNonNull(log.closed()));

    assertThat(charged()).isPositive().isEqualTo(before);
  }

  @Test
  void aLogIsNotSummarizedIfThatWouldRaiseItsCharge() {
    addSegments(8, 1);
    assertThat(write("mallory", 900_000)).isTrue();
    log.close();

    ClosedLog summary = log.closed();

    assertThat(summary).isNull();
  }

  @Test
  void uploadsOfTinySegmentsStopWithinTheRoom() {
    while (write("mallory", 1)) {
      clock.advanceMs(5);
    }
    long local = charged();

    int uploaded = upload(log.footprint().localSegments());

    assertThat(uploaded).as("they can free local segments").isPositive();
    assertThat(charged()).isEqualTo(local + uploaded * RemoteLog.SEGMENT_HEAP_BYTES);
    assertThat(budget.isOverfull()).isFalse();
    assertThat(budget.admit("alice", MemoryUse.SEGMENTS, SEGMENT_BYTES)).isEmpty();
    memory.followRemote(0);
    assertThat(charged()).isEqualTo(local);
  }

  @Test
  void aShortFollowerStopsOnlyTinyUploadsOfLargeAccounts() {
    addSegments(20, 1);
    budget.followerIsShort(FOLLOWER, true);

    assertThat(upload(19)).isZero();
    assertThat(memory.admitUpload(1 << 20, List.of(FOLLOWER))).isEmpty();

    clock.advanceMs(5);
    assertThat(write("alice", 1)).isTrue();
    assertThat(upload(1)).isOne();
  }

  /** After a restart every user is small. */
  @Test
  void aUserPaysForTheUploadsOfReplayedSegments() {
    addSegments(50, 1);
    memory.release();
    memory.restored(log);
    budget.followerIsShort(FOLLOWER, true);
    clock.advanceMs(5);
    assertThat(write("mallory", 1)).isTrue();

    assertThat(upload(50)).isBetween(1, 15);
  }

  /** Each compaction can add as many as the log has segments. */
  @Test
  void deletedSegmentsStayOnlyForAMinuteIfMemoryIsShort() {
    addSegments(20, 1);
    log.flush();
    log.deleteRecordsBefore(19);
    assertThat(log.applyRetention()).isEqualTo(19);
    log.footprint().memoryIsShort(true);
    clock.advanceMs(MINUTE_MS - 1);
    assertThat(log.removeDeletedFiles()).isZero();

    clock.advanceMs(1);
    log.footprint().memoryIsShort(false);
    assertThat(log.removeDeletedFiles()).isZero();
    log.footprint().memoryIsShort(true);
    assertThat(log.removeDeletedFiles()).isEqualTo(19);
  }

  /** Returns how many were admitted. */
  private int upload(int count) {
    int uploaded = 0;
    while (uploaded < count && memory.admitUpload(100, List.of(FOLLOWER)).isEmpty()) {
      memory.followRemote(++uploaded);
    }
    return uploaded;
  }

  private void addSegments(int count, int bytes) {
    for (int i = 0; i < count; i++) {
      clock.advanceMs(5);
      assertThat(write("mallory", bytes)).isTrue();
    }
  }

  /** Returns whether it was admitted. */
  private boolean write(String account, int bytes) {
    AppendRequest request =
        AppendRequest.ofClient(
            TestBatches.of(clock.nowMs(), "x".repeat(bytes)), (short) 1, 0, null, account);
    boolean isAdmitted = memory.admit(request, log, List::of).isEmpty();
    if (isAdmitted) {
      log.appendAsLeader(request.batches(), 0);
      log.advanceHighWatermark(Long.MAX_VALUE);
    }
    memory.appended(request, log);
    return isAdmitted;
  }

  private long charged() {
    return budget.used(MemoryUse.SEGMENTS);
  }
}
