package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.metadata.topic.ElectionType;
import dev.ritsem.broker.metadata.topic.NewReassignment;
import dev.ritsem.broker.metadata.topic.TopicRequest;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.role.AppendOutcomes;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.testing.Patience;
import dev.ritsem.wire.calls.VerificationStatus;
import dev.ritsem.wire.calls.VerificationStatus.Comparison;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three replicas, of which some have another record although all checksums are valid. */
@Tag("pre-merge")
class DifferentReplicasTest {
  private static final BrokerId ONE = new BrokerId(1);
  private static final BrokerId TWO = new BrokerId(2);
  private static final BrokerId THREE = new BrokerId(3);
  private static final List<BrokerId> ALL = List.of(ONE, TWO, THREE);
  private static final int RECORDS = 20;

  @TempDir Path home;

  private ReplicationTestCluster cluster;
  private byte[] original;

  @BeforeEach
  void start() throws IOException {
    cluster = ReplicationTestCluster.start(home, Map.of("min.insync.replicas", "2"));
    append(0);
    ALL.forEach(id -> cluster.awaitHighWatermark(id, RECORDS));
    original = content(ONE);
  }

  private void append(int first) {
    AppendOutcomes answers = new AppendOutcomes();
    for (int i = first; i < first + RECORDS; i++) {
      cluster.leader(ONE).append(Batches.allReplicas("value-%02d".formatted(i)), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
    }
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void equalReplicasAreNotMentioned() {
    assertThat(verify()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void theMajorityRepairsTheLeaderOrAFollower(int id) throws IOException {
    byte[] altered = alter(new BrokerId(id), 7);

    assertThat(verify()).flatMap(Comparison::differing).containsExactly(id);

    awaitAllEqualTo(original);
    try (Stream<Path> files = Files.walk(home.resolve("node-" + id))) {
      assertThat(files.filter(file -> file.toString().matches(".*-stray/.*\\.log")))
          .singleElement()
          .satisfies(aside -> assertThat(aside).hasBinaryContent(altered));
    }
  }

  @Test
  void aReplicaThatWasNotComparedIsNamed() {
    cluster.stop(THREE);
    cluster.fence(THREE);

    assertThat(verify()).singleElement().extracting(Comparison::failure).asString().contains("[3]");
  }

  @Test
  void withoutAMajorityAllCopiesStayUntilAnOperatorDecides() throws IOException {
    byte[] second = alter(TWO, 7);
    byte[] third = alter(THREE, 8);

    assertThat(verify()).containsExactly(new Comparison("topic-0", List.of(2, 3), true, null));
    assertThat(cluster.registration().isr()).isEqualTo(ALL);
    assertThat(content(TWO)).isEqualTo(second);
    assertThat(content(THREE)).isEqualTo(third);

    cluster.decide(
        new TopicRequest.ElectLeaders(
            ElectionType.UNCLEAN, List.of(ReplicationTestCluster.PARTITION)));
    awaitAllEqualTo(original);
  }

  @Test
  void aReplicaIsComparedBeforeItRejoinsTheIsr() throws IOException {
    cluster.kill(TWO);
    cluster.fence(TWO);
    alter(TWO, 7);

    cluster.restart(TWO);

    cluster.awaitIsr(ONE, TWO, THREE);
    assertThat(content(TWO)).isEqualTo(original);
  }

  @Test
  void theMajorityJoinsAndReplacesALeaderThatIsAloneInTheIsr() throws IOException {
    // After a clean stop they would be idle, and join without a comparison.
    cluster.kill(TWO);
    cluster.fence(TWO);
    cluster.kill(THREE);
    cluster.fence(THREE);
    alter(ONE, 7);

    cluster.restart(TWO);
    cluster.restart(THREE);

    cluster.awaitIsr(ONE, TWO, THREE);
    awaitAllEqualTo(original);
  }

  @Test
  void aNewDiskDoesNotVoteWithTheLeaderThatItHasCopied() throws IOException {
    byte[] altered = alter(ONE, 7);
    replaceDisk(TWO);
    assertThat(content(TWO)).isEqualTo(altered);
    cluster.stop(TWO);
    cluster.fence(TWO);
    cluster.restart(TWO);
    cluster.awaitIsr(ONE, TWO, THREE);

    verify();

    assertThat(cluster.registration().recovery().difference())
        .isNotNull()
        .matches(one -> !one.outvoted());
    assertThat(content(THREE)).isEqualTo(original);
  }

  @Test
  void aFollowerThatHasCaughtUpDoesNotVoteOnTheRecordsThatItHadMissed() throws IOException {
    catchUpAfterAltering(RECORDS + 7);

    verify();

    assertThat(cluster.registration().recovery().difference())
        .isNotNull()
        .matches(one -> !one.outvoted());
  }

  @Test
  void aFollowerThatHasCaughtUpStillVotesOnItsEarlierRecords() throws IOException {
    catchUpAfterAltering(7);

    awaitAllEqualTo(content(THREE));
  }

  @Test
  void aNewDiskVotesOnceAllReplicasHaveConfirmedIt() throws IOException {
    replaceDisk(TWO);
    Log log = Objects.requireNonNull(((ReplicaHandle) cluster.partition(TWO)).log());
    awaitInBackground("the copy is confirmed", () -> !log.copyMark().exists());
    alter(THREE, 7);

    verify();

    awaitAllEqualTo(original);
  }

  @Test
  void allReplicasAreComparedSoonAfterACrash() throws IOException {
    alter(THREE, 7);
    cluster.kill(TWO);
    cluster.fence(TWO);
    cluster.restart(TWO);

    awaitInBackground(
        "the replica is repaired",
        () -> !cluster.repairMetrics(THREE).recent(cluster.clock.nowMs()).isEmpty());

    awaitAllEqualTo(original);
  }

  /** The manual clock must move for a failed comparison to be repeated. */
  private void awaitInBackground(String what, BooleanSupplier condition) {
    Patience.await(
        what,
        () -> {
          cluster.clock.advanceMs(5);
          return condition.getAsBoolean();
        });
  }

  private void catchUpAfterAltering(int offset) throws IOException {
    cluster.stop(TWO);
    cluster.fence(TWO);
    append(RECORDS);
    alter(ONE, offset);
    cluster.restart(TWO);
    cluster.awaitIsr(ONE, TWO, THREE);
  }

  private void replaceDisk(BrokerId id) throws IOException {
    cluster.kill(id);
    cluster.fence(id);
    Files.move(cluster.homeOf(id), home.resolve("old-disk"));
    cluster.restart(id);
    cluster.awaitIsr(ONE, TWO, THREE);
    cluster.awaitHighWatermark(id, RECORDS);
  }

  @Test
  void theOnlyCopyThatRemainsIsComparedFirst() throws IOException {
    alter(ONE, 7);

    keepOnlyTheFirstReplica();
  }

  @Test
  void theOnlyCopyThatRemainsIsVerifiedFirst() throws IOException {
    byte[] damaged = original.clone();
    damaged[damaged.length / 2 - 3] ^= 1;
    Files.write(cluster.segments(ONE).get(0), damaged);

    keepOnlyTheFirstReplica();
  }

  /** Its files would still have to tell the next start where the log ends. */
  @Test
  void theOnlyCopyThatRemainsIsCheckedAlsoWithoutRecords() throws IOException {
    cluster.leader(ONE).deleteRecords(RECORDS).toCompletableFuture().join();
    Path segment = cluster.segments(ONE).get(0);
    Files.delete(segment);

    cluster.decide(
        new TopicRequest.AlterReassignments(
            List.of(new NewReassignment(ReplicationTestCluster.PARTITION, List.of(1))), true));

    Patience.await(
        "the others are removed",
        () -> {
          // A proposal that is refused while the replica counts as offline is repeated later.
          cluster.clock.advanceMs(50);
          return cluster.registration().replicas().size() == 1;
        });
    assertThat(cluster.segments(ONE)).isNotEmpty();
  }

  private void keepOnlyTheFirstReplica() throws IOException {
    cluster.decide(
        new TopicRequest.AlterReassignments(
            List.of(new NewReassignment(ReplicationTestCluster.PARTITION, List.of(1))), true));

    Patience.await("the others are removed", () -> cluster.registration().replicas().size() == 1);
    assertThat(content(ONE)).isEqualTo(original);
  }

  private List<Comparison> verify() {
    Replicas first = cluster.replicas(ONE);
    assertThat(first.verify(null, /* start= */ true).toCompletableFuture().join().pending())
        .isOne();
    Supplier<VerificationStatus> status =
        () -> first.verify(null, /* start= */ false).toCompletableFuture().join();
    Patience.await("the replicas are compared", () -> status.get().pending() == 0);
    return status.get().comparisons();
  }

  private void awaitAllEqualTo(byte[] expected) throws IOException {
    Patience.await(
        "no difference is known", () -> cluster.registration().recovery().difference() == null);
    cluster.awaitIsr(ONE, TWO, THREE);
    for (BrokerId id : ALL) {
      assertThat(content(id)).isEqualTo(expected);
    }
  }

  /** Changes a value, and the checksum with it. All batches have the same size. */
  private byte[] alter(BrokerId id, int offset) throws IOException {
    byte[] bytes = content(id);
    int size = original.length / RECORDS;
    bytes[(offset + 1) * size - 3] ^= 1;
    RecordBatch.at(ByteBuffer.wrap(bytes), offset * size).writeCrc();
    Files.write(cluster.segments(id).get(0), bytes);
    return bytes;
  }

  private byte[] content(BrokerId id) throws IOException {
    return Files.readAllBytes(cluster.segments(id).get(0));
  }
}
