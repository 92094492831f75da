package dev.ritsem.broker.replication.healing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.digest.DigestScope;
import dev.ritsem.broker.log.digest.KeyHashRange;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.replication.fetch.DigestRequest;
import dev.ritsem.broker.replication.hosting.ReplicationTestCluster;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaHandles;
import dev.ritsem.broker.replication.role.AppendOutcomes;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.testing.Patience;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three equal replicas, of which the second one copies records. */
@Tag("pre-merge")
class BackgroundComparisonsTest {
  private static final BrokerId ONE = new BrokerId(1);
  private static final BrokerId TWO = new BrokerId(2);
  private static final BrokerId THREE = new BrokerId(3);
  private static final int RECORDS = 10;

  @TempDir Path home;

  @SuppressWarnings("NullAway.Init") // Each test starts it with its own settings.
  private ReplicationTestCluster cluster;

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void theEndOfACompactedLogIsConfirmedWithoutTheScrubber() {
    start("compact", "ritsem.scrub.interval.ms", 0);
    Log copy = catchUp();
    long deadlineMs = cluster.clock.nowMs() + Duration.ofHours(2).toMillis();

    Patience.await(
        "the copy is confirmed",
        () -> {
          cluster.clock.advanceMs(cluster.clock.nowMs() < deadlineMs ? 1_000 : 0);
          return !copy.copyMark().exists();
        });
  }

  @Test
  void aRequestedVerificationConfirmsCopies() {
    start("compact", "ritsem.scrub.interval.ms", 0);
    Log copy = catchUp();
    Replicas replicas = cluster.replicas(TWO);

    // The broker may not know yet that it is in sync again.
    Patience.await(
        "the copy is confirmed",
        () -> {
          replicas.verify(null, /* start= */ true).toCompletableFuture().join();
          return !copy.copyMark().exists();
        });
  }

  @Test
  void aLogIsComparedInTurnsFromItsEnd() {
    start("delete", "ritsem.scrub.bytes.per.second", 50);
    Log copy = catchUp();

    Patience.await(
        "the copy is confirmed",
        () -> {
          cluster.clock.advanceMs(100);
          return !copy.copyMark().exists();
        });

    OffsetRange lastTurn = Objects.requireNonNull(copy.digests().latest()).offsets();
    assertThat(lastTurn.from()).isEqualTo(RECORDS);
    assertThat(lastTurn.to()).isLessThan(2 * RECORDS);
  }

  @Test
  void aReadingThatRetentionOvertakesInTheQueueIsTooLate() {
    start("delete", "ritsem.scrub.bytes.per.second", 1);
    CompletableFuture<Optional<LogDigest>> slow = digestOfLeader();
    Patience.await("the first reading has begun", () -> log(ONE).digests().isReading());
    CompletableFuture<Optional<LogDigest>> waiting = digestOfLeader();
    cluster.leader(ONE).deleteRecords(1).toCompletableFuture().join();

    slow.complete(Optional.empty());

    Patience.await("the second reading has ended", waiting::isDone);
    assertThat(waiting.join()).contains(LogDigest.TOO_LATE);
  }

  @Test
  void aWithdrawnDigestLeavesTheQueue() {
    start("delete", "ritsem.scrub.bytes.per.second", 1);
    CompletableFuture<Optional<LogDigest>> slow = digestOfLeader();
    Patience.await("the first reading has begun", () -> log(ONE).digests().isReading());
    WeakReference<CompletableFuture<Optional<LogDigest>>> withdrawn = withdrawQueuedDigest();

    Patience.await(
        "nothing refers to the request",
        () -> {
          System.gc();
          return withdrawn.refersTo(null);
        });
    assertThat(slow).isNotDone();
  }

  private WeakReference<CompletableFuture<Optional<LogDigest>>> withdrawQueuedDigest() {
    CompletableFuture<Optional<LogDigest>> queued = digestOfLeader();
    Patience.await("the request is queued", digestOfLeader(DigestScope.NOTHING)::isDone);
    queued.complete(Optional.empty());
    return new WeakReference<>(queued);
  }

  private CompletableFuture<Optional<LogDigest>> digestOfLeader() {
    return digestOfLeader(
        new DigestScope(new OffsetRange(0, RECORDS), KeyHashRange.all(1), 0, false));
  }

  private CompletableFuture<Optional<LogDigest>> digestOfLeader(DigestScope scope) {
    ReplicaHandle leader = (ReplicaHandle) cluster.leader(ONE);
    return ReplicaHandles.comparerOf(leader)
        .digest(
            leader.id(),
            cluster.registration().leaderEpoch(),
            new DigestRequest(DigestRequest.Occasion.SCRUB, scope));
  }

  private void start(String cleanupPolicy, String setting, long value) {
    Settings settings =
        Settings.of(
            Stream.concat(LogSettings.all().stream(), ReplicationSettings.all().stream()).toList(),
            Map.of(setting, new Settings.Given(String.valueOf(value), "a test")));
    cluster = ReplicationTestCluster.start(home, settings, Map.of("cleanup.policy", cleanupPolicy));
    append();
    List.of(ONE, TWO, THREE).forEach(id -> cluster.awaitHighWatermark(id, RECORDS));
  }

  private Log catchUp() {
    cluster.stop(TWO);
    cluster.fence(TWO);
    append();
    cluster.restart(TWO);
    cluster.awaitIsr(ONE, TWO, THREE);
    assertThat(log(TWO).copyMark().from()).isEqualTo(RECORDS);
    return log(TWO);
  }

  private void append() {
    AppendOutcomes answers = new AppendOutcomes();
    for (int i = 0; i < RECORDS; i++) {
      cluster.leader(ONE).append(Batches.allReplicas("value-" + i), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
    }
  }

  private Log log(BrokerId id) {
    return Objects.requireNonNull(((ReplicaHandle) cluster.partition(id)).log());
  }
}
