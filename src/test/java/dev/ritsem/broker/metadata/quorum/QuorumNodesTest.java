package dev.ritsem.broker.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.persistence.SnapshotProtocol.LoadSnapshot;
import akka.persistence.SnapshotSelectionCriteria;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.metadata.quorum.JournalCommand.DeleteEvents;
import dev.ritsem.broker.metadata.quorum.JournalCommand.DeleteSnapshots;
import dev.ritsem.broker.metadata.quorum.JournalCommand.Event;
import dev.ritsem.broker.metadata.quorum.JournalCommand.SaveSnapshot;
import dev.ritsem.broker.metadata.quorum.JournalCommand.SnapshotKey;
import dev.ritsem.broker.metadata.quorum.JournalCommand.WriteEvents;
import dev.ritsem.broker.metadata.quorum.QuorumStatus.VoterStatus;
import dev.ritsem.broker.metadata.quorum.WriterEpoch.Confirmed;
import dev.ritsem.testing.Seeds;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes with real connections, one of which at a time stops, restarts, or loses its disk. */
@Tag("pre-merge")
class QuorumNodesTest {
  private static final String ID = "cluster-metadata";
  private static final Path DIRECTORY = Path.of("/node/quorum");
  private static final Path FIRST_SEGMENT =
      DIRECTORY.resolve(new VoterSegment.Name(0, 1).toString());
  private static final long TIMEOUT_MS = 60_000;

  private final List<Voter> voters = QuorumSystem.voters(3);
  private final List<SimulatedDisk> disks = new ArrayList<>();
  private final List<QuorumSystem> nodes = new ArrayList<>();

  @BeforeEach
  void three_nodes() {
    for (int i = 0; i < voters.size(); i++) {
      disks.add(new SimulatedDisk());
      nodes.add(start(i));
    }
  }

  @AfterEach
  void stop() {
    nodes.forEach(QuorumSystem::close);
  }

  @Test
  void aReplacedWriterIsRejectedAndReadsTheNewEntries() throws Exception {
    Confirmed first = await(node(0).confirm());
    await(node(0).append(first.epoch(), write(1)));
    Confirmed second = await(node(1).confirm());
    assertThat(second.epoch()).isGreaterThan(first.epoch());
    assertThat(highest(node(1), second)).isEqualTo(1);
    await(node(1).append(second.epoch(), write(2)));

    assertThatThrownBy(() -> await(node(0).append(first.epoch(), write(2))))
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(NotWriterException.class);

    node(1).resign();
    Confirmed third = await(node(0).confirm());
    assertThat(highest(node(0), third)).isEqualTo(2);
  }

  /** Akka deletes a snapshot whose save has failed, even after its persistent actor has stopped. */
  @Test
  void aNodeWhoseLastActorHasStoppedDoesNotBecomeTheWriterAgain() throws Exception {
    TestKit controller = nodes.get(0).probe();
    node(0).addUser(controller.getRef());
    node(0).removeUser(controller.getRef());

    assertThatThrownBy(() -> await(node(0).confirm())).hasCauseInstanceOf(NotWriterException.class);

    node(0).addUser(controller.getRef());
    assertThat(await(node(0).confirm()).epoch()).isPositive();
  }

  @Test
  void aReplacedWriterPublishesThatWithoutAWrite() throws Exception {
    TestKit subscriber = nodes.get(0).probe();
    nodes
        .get(0)
        .system()
        .getEventStream()
        .subscribe(subscriber.getRef(), QuorumNode.WriterStopped.class);
    await(node(0).confirm());

    await(node(1).confirm());

    subscriber.expectMsgClass(Duration.ofMillis(TIMEOUT_MS), QuorumNode.WriterStopped.class);
  }

  @Test
  void aReplacedWriterDoesNotInterruptItsSuccessor() throws Exception {
    Confirmed first = await(node(0).confirm());
    Confirmed second = await(node(1).confirm());
    assertThatThrownBy(() -> await(node(0).append(first.epoch(), write(1))))
        .hasCauseInstanceOf(NotWriterException.class);
    CompletableFuture<Confirmed> contending = node(0).confirm();
    for (int n = 1; n <= 200; n++) {
      await(node(1).append(second.epoch(), write(n)));
    }
    assertThat(contending).isNotDone();
  }

  @Test
  void aNodeThatStoppedWhileItWaitedForTheQuorumBlocksNoOther() throws Exception {
    nodes.get(1).close();
    nodes.get(2).close();
    TestKit recovering = nodes.get(0).probe();
    nodes
        .get(0)
        .snapshots()
        .tell(
            new LoadSnapshot(ID, SnapshotSelectionCriteria.latest(), Long.MAX_VALUE),
            recovering.getRef());
    nodes.get(0).system().stop(recovering.getRef());
    nodes.set(1, start(1));
    nodes.set(2, start(2));
    Confirmed writer = await(node(1).confirm());
    for (int n = 1; n <= 100; n++) {
      await(node(1).append(writer.epoch(), write(n)));
    }
    assertThat(await(node(0).status().toCompletableFuture()).leader()).isNull();
  }

  @Test
  void twoOfThreeGoOnAndTheThirdCatchesUp() throws Exception {
    Confirmed writer = await(node(0).confirm());
    await(node(0).append(writer.epoch(), write(1)));
    nodes.get(2).close();
    fillAndCompact(writer.epoch());
    nodes.set(2, start(2));
    QuorumStatus status = awaitStatus(2, QuorumNodesTest::isCaughtUp);
    assertThat(status.leader()).isEqualTo(new BrokerId(1));
    assertThat(status.epoch()).isEqualTo(writer.epoch());
    // The first one has stopped, the third keeps the entries that it needs.
    nodes.get(0).close();
    Confirmed next = await(node(2).confirm());
    assertThat(highest(node(2), next)).isEqualTo(4);
    int snapshots = await(node(2).read(0, core -> core.contents().snapshots(ID).size()));
    assertThat(snapshots).isEqualTo(1);
    assertThat(disks.get(2).files().toString()).as("began anew").contains("00000001-");
  }

  @Test
  void aVoterWithANewDiskVotesAfterItHasCaughtUp() throws Exception {
    Confirmed writer = await(node(0).confirm());
    await(node(0).append(writer.epoch(), write(1)));
    VoterStatus before = awaitStatus(1, QuorumNodesTest::isCaughtUp).voters().get(1);
    nodes.get(1).close();
    disks.set(1, new SimulatedDisk());
    nodes.set(1, start(1));
    VoterStatus after =
        awaitStatus(
                1,
                voter ->
                    isCaughtUp(voter) && !Objects.equals(before.incarnation(), voter.incarnation()))
            .voters()
            .get(1);
    assertThat(after.counted()).isTrue();
    // It has what the others have, so one of them may go now.
    nodes.get(2).close();
    await(node(0).append(writer.epoch(), write(2)));
  }

  @Test
  void withoutAMajorityAllWritesWaitUntilItReturns() throws Exception {
    Confirmed writer = await(node(0).confirm());
    await(node(0).append(writer.epoch(), write(1)));
    nodes.get(1).close();
    nodes.get(2).close();
    CompletableFuture<Long> waiting = node(0).append(writer.epoch(), write(2));
    nodes.set(1, start(1));
    await(waiting);
    assertThat(highest(node(0), await(node(0).confirm()))).isEqualTo(2);
  }

  @Test
  void aPowerLossOfAllNodesLosesNothing() throws Exception {
    Confirmed writer = await(node(0).confirm());
    for (int n = 1; n <= 20; n++) {
      await(node(0).append(writer.epoch(), write(n)));
    }
    nodes.forEach(QuorumSystem::close);
    disks.forEach(disk -> disk.crash(Seeds.random(1)));
    for (int i = 0; i < nodes.size(); i++) {
      nodes.set(i, start(i));
    }
    assertThat(highest(node(1), await(node(1).confirm()))).isEqualTo(20);
  }

  @Test
  void allVotersAreDamagedInDifferentEntries() throws Exception {
    Confirmed writer = await(node(0).confirm());
    for (int n = 1; n <= 20; n++) {
      await(node(0).append(writer.epoch(), write(n)));
    }
    for (int i = 0; i < nodes.size(); i++) {
      long end = await(node(0).status().toCompletableFuture()).committedEnd();
      awaitStatus(i, voter -> voter.endIndex() == end);
    }
    nodes.forEach(QuorumSystem::close);
    for (int i = 0; i < nodes.size(); i++) {
      disks.get(i).corrupt(FIRST_SEGMENT, 50 + 400 * i);
      nodes.set(i, start(i));
    }

    assertThat(highest(node(1), await(node(1).confirm()))).isEqualTo(20);
  }

  @Test
  void aReadOfADamagedEntryWaitsForItsRepair() throws Exception {
    Confirmed writer = await(node(0).confirm());
    long index = await(node(0).append(writer.epoch(), write(1)));
    await(node(0).read(index, VoterCore::committed));
    disks.get(0).corrupt(FIRST_SEGMENT, disks.get(0).content(FIRST_SEGMENT).length - 1);

    List<Event> read = await(node(0).read(0, core -> core.events(ID, 1, 1, 1, 1_000)));
    assertThat(read).isEqualTo(write(1).events());
  }

  /** Writes more than the writer keeps in memory, and makes most of it unwanted. */
  private void fillAndCompact(int epoch) throws Exception {
    for (int n = 2; n <= 4; n++) {
      await(node(0).append(epoch, write(n)));
      ByteBuffer large = ByteBuffer.allocate(4 * 1024 * 1024);
      await(node(0).append(epoch, new SaveSnapshot(ID, new SnapshotKey(n, n), large)));
      await(node(0).append(epoch, new DeleteEvents(ID, n)));
      await(node(0).append(epoch, new DeleteSnapshots(ID, List.of(new SnapshotKey(n - 1, n - 1)))));
    }
  }

  private QuorumNode node(int index) {
    return nodes.get(index).quorum();
  }

  private QuorumSystem start(int index) {
    return QuorumSystem.start(
        disks.get(index), DIRECTORY, voters, index + 1, ConfigFactory.empty());
  }

  private static WriteEvents write(long sequenceNr) {
    return new WriteEvents(ID, List.of(new Event(sequenceNr, ByteBuffer.allocate(10))));
  }

  private static boolean isCaughtUp(VoterStatus voter) {
    return voter.counted() && voter.lastCaughtUpMs() >= 0;
  }

  private static long highest(QuorumNode node, Confirmed confirmed) throws Exception {
    return await(node.read(confirmed.committed(), core -> core.contents().highestSequenceNr(ID)));
  }

  /** Requests the status from the first node until a voter has the expected one. */
  private QuorumStatus awaitStatus(int index, Predicate<VoterStatus> wanted) throws Exception {
    QuorumStatus status = await(node(0).status().toCompletableFuture());
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    while (System.nanoTime() < deadline && !wanted.test(status.voters().get(index))) {
      // Each confirmation is a round to the voters, so this does not spin.
      await(node(0).confirm());
      status = await(node(0).status().toCompletableFuture());
    }
    assertThat(status.voters().get(index)).matches(wanted);
    return status;
  }

  private static <T> T await(CompletableFuture<T> future) throws Exception {
    return future.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }
}
