package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest.Purpose;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.testing.ManualClock;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A follower and its leader's responses, while the leader sends without waiting for requests. */
class FollowerStreamTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(7, 7), "topic", 0);
  private static final LeaderEpoch EPOCH = new LeaderEpoch(3);
  private static final int MUCH = 1 << 20;

  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final Log leader = open();
  private final Log follower = open();
  private final RecordingOwner owner = new RecordingOwner();
  private final FollowerLink link = new FollowerLink();
  private final FollowerRole role =
      new FollowerRole(follower, EPOCH, LogConfig.defaults(), MUCH, owner, _ -> link);
  private final FollowerFetchRequest fetch = connect();

  @Test
  void eachResponseIsAppendedAndConfirmed() {
    openStream();
    assertThat(next()).isEqualTo("CONFIRM 1");

    role.responded(appendAndStream());

    assertThat(next()).isEqualTo("CONFIRM 2");
    assertThat(role.awaits(fetch)).isTrue();
  }

  @Test
  void flushedRecordsAreConfirmedWhileLaterOnesWaitForTheirFlush() {
    role.reconfigure(LogConfig.defaults().with(TopicSettings.FLUSH_MESSAGES, 1L));
    openStream();
    assertThat(link.take()).isNull();

    follower.flush();
    role.responded(appendAndStream());
    assertThat(next()).isEqualTo("CONFIRM 1");
    role.flushed();
    assertThat(link.take()).isNull();

    follower.flush();
    role.flushed();
    assertThat(next()).isEqualTo("CONFIRM 2");
  }

  @Test
  void aConfirmationHasTheEpochOfTheLastFlushedRecord() {
    role.reconfigure(LogConfig.defaults().with(TopicSettings.FLUSH_MESSAGES, 1L));
    leader.appendAsLeader(Batches.of("a"), EPOCH.value() - 1);
    role.responded(LeaderResponse.to(fetch, leader.view(), MUCH));
    follower.flush();

    role.responded(appendAndStream());

    assertThat(take().lastFetchedEpoch()).isEqualTo(EPOCH.value() - 1);
  }

  @Test
  void recordsThatLeaveAGapAreNotAppended() {
    openStream();
    link.take();
    append();

    role.responded(appendAndStream());

    assertThat(follower.view().logEndOffset()).isOne();
    assertThat(next()).isEqualTo("REPLICATE 1");
    assertThat(role.awaits(fetch)).isFalse();
  }

  @Test
  void nothingIsTruncatedBecauseOfAResponseInAStream() {
    openStream();
    link.take();

    role.responded(new FollowerFetchResponse.Diverging(ID.topicId(), 0, EPOCH.value(), -1, 0));

    assertThat(owner.takeTruncation()).isNull();
    assertThat(next()).isEqualTo("REPLICATE 1");
  }

  @Test
  void responsesToARequestThatWasRepeatedAreNotAwaited() {
    FollowerFetchRequest repeated = connect();

    assertThat(repeated).isEqualTo(fetch);
    assertThat(role.awaits(repeated)).isTrue();
    assertThat(role.awaits(fetch)).isFalse();
  }

  @Test
  void aDeletionEndsTheStreamAndReachesTheFollowerWithItsNextRequest() {
    openStream();
    leader.advanceHighWatermark(1);
    leader.deleteRecordsBefore(1);

    role.responded(LeaderResponse.inStream(take(), leader.view(), 1, MUCH));

    FollowerFetchRequest again = take();
    assertThat(again.purpose()).isEqualTo(Purpose.REPLICATE);
    assertThat(LeaderResponse.to(again, leader.view(), MUCH))
        .isInstanceOf(FollowerFetchResponse.StartMoved.class);
  }

  @Test
  void oldRecordsAreNotStreamed() {
    append();
    append();
    clock.advanceMs(3_600_000);

    assertThat(LeaderResponse.to(fetch, leader.view(), 1).endsFetch()).isTrue();
    assertThat(LeaderResponse.inStream(fetch, leader.view(), 1, MUCH))
        .isInstanceOf(FollowerFetchResponse.StreamEnded.class);
  }

  @Test
  void aResponseWithoutRecordsBringsTheHighWatermarkAndKeepsTheStream() {
    openStream();
    link.take();
    leader.advanceHighWatermark(1);

    role.responded(LeaderResponse.inStream(fetch, leader.view(), 1, MUCH));

    assertThat(follower.view().highWatermark()).isOne();
    assertThat(role.awaits(fetch)).isTrue();
  }

  @Test
  void aLeaderWithoutBytesToSpareKeepsTheStream() {
    append();

    assertThat(LeaderResponse.inStream(fetch, leader.view(), 0, 0))
        .isInstanceOf(FollowerFetchResponse.Records.class);
  }

  @Test
  void aPauseEndsTheStream() {
    openStream();
    link.take();
    owner.setHasRoom(false);

    role.responded(appendAndStream());

    assertThat(role.awaits(fetch)).isFalse();
  }

  @Test
  void aFaultEndsTheStream() {
    openStream();
    link.take();
    follower.close();

    assertThatThrownBy(() -> role.responded(appendAndStream()))
        .hasMessageContaining("cannot be applied");
    assertThat(role.awaits(fetch)).isFalse();
  }

  @Test
  void aTruncationEndsTheStream() {
    follower.appendAsLeader(Batches.of("a"), EPOCH.value());
    follower.appendAsLeader(Batches.of("of an epoch that never was"), EPOCH.value() + 1);
    follower.integrity().doubtEnd();
    append();

    role.responded(LeaderResponse.to(fetch, leader.view(), MUCH));

    assertThat(owner.takeTruncation()).isNotNull();
    assertThat(role.awaits(fetch)).isFalse();
  }

  private FollowerFetchRequest connect() {
    role.connectionChanged(true);
    return take();
  }

  private void openStream() {
    append();
    role.responded(LeaderResponse.to(fetch, leader.view(), MUCH));
  }

  private FollowerFetchResponse appendAndStream() {
    long offset = leader.view().logEndOffset();
    append();
    return LeaderResponse.inStream(fetch, leader.view(), offset, MUCH);
  }

  private void append() {
    leader.appendAsLeader(Batches.of("a"), EPOCH.value());
  }

  private FollowerFetchRequest take() {
    return Objects.requireNonNull(link.take());
  }

  private String next() {
    FollowerFetchRequest request = take();
    return request.purpose() + " " + request.fetchOffset();
  }

  private Log open() {
    return Log.open(
        new SimulatedDisk(),
        Path.of("/topic-0"),
        ID,
        LogConfig.defaults(),
        clock,
        OpenState.UNKNOWN);
  }
}
