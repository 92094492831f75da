package dev.ritsem.broker.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.metadata.quorum.QuorumSimulation.Node;
import dev.ritsem.broker.metadata.quorum.SimulatedController.Told;
import dev.ritsem.simulation.SimulationContract;
import dev.ritsem.testing.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The quorum journal's cores with all faults of a network and a disk.
 *
 * <p>The test can fail: each of these broken rules was tried once.
 *
 * <table>
 *   <caption>Broken rules, and what detected them within 200 seeds</caption>
 *   <tr><th>rule</th><th>detected by</th></tr>
 *   <tr><td>a voter accepts entries of an older epoch</td><td>the voter itself: it would replace a
 *       committed entry</td></tr>
 *   <tr><td>a voter responds before it has flushed its disk</td><td>"acknowledged events stay"</td></tr>
 *   <tr><td>a voter does not compare the epoch of the previous entry</td><td>"committed entries
 *       stay"</td></tr>
 *   <tr><td>a voter regards entries behind the compared ones as committed</td><td>"committed entries
 *       stay"</td></tr>
 *   <tr><td>a voter has its vote in memory only</td><td>"epochs never decrease"</td></tr>
 *   <tr><td>half of the voters are a majority</td><td>"committed entries stay"</td></tr>
 *   <tr><td>two empty voters are enough for a first start</td><td>"committed entries stay"</td></tr>
 *   <tr><td>a log with a new start is read immediately</td><td>"an acknowledged snapshot stays"</td></tr>
 *   <tr><td>the vote of a damaged voter always counts</td><td>the voter itself: it would replace a
 *       committed entry</td></tr>
 *   <tr><td>the vote of an old copy counts</td><td>the same</td></tr>
 *   <tr><td>an old copy keeps its incarnation</td><td>"every new disk is taken in"</td></tr>
 *   <tr><td>the end of the log is not recorded</td><td>the same</td></tr>
 *   <tr><td>damaged voters do not repair each other</td><td>no writer is elected in the end</td></tr>
 * </table>
 *
 * <p>Four broken rules need an order of events that hundreds of seeds do not produce: counting
 * entries of earlier epochs, regarding the longest log as the newest, counting any disk, and
 * replacing a lost disk in one step. {@link WriterEpochTest} and {@link ElectionRoundTest} define
 * these rules and detect each violation.
 */
public class QuorumSimulationTest extends SimulationContract<Map<String, Integer>> {
  private static final int FAULTS_MS = 30_000;

  /** Long enough for each node that waits for the quorum to succeed or to time out. */
  private static final int SETTLING_MS = 27_000;

  private static final int CALM_MS = 20_000;

  /** What all seeds together must have seen, or they show too little. */
  private static final List<String> WANTED =
      List.of(
          "Rejection",
          "PreVoteResponse",
          "LogTailResponse",
          "CatchUpRequest",
          QuorumSimulation.PULLED_WITH_A_START,
          QuorumSimulation.NEW_DISK_TAKEN_IN,
          QuorumSimulation.VOTER_REMOVED,
          QuorumSimulation.VOTER_ADDED,
          QuorumSimulation.REPAIRED_WHILE_RUNNING,
          "IncompleteVoteResponse",
          "RepairResponse",
          JournalFaults.SEVERAL_DAMAGED,
          JournalFaults.FILE_DAMAGED,
          JournalFaults.FILE_LOST,
          JournalFaults.OLD_COPY);

  public QuorumSimulationTest() {
    super(60);
  }

  /** Returns how often each kind of event has happened. */
  @Override
  protected Map<String, Integer> run(long seed) {
    Run run = new Run(Seeds.random(seed));
    run.play();
    return run.simulation.seen;
  }

  @Override
  protected void assertNotEmpty(List<Map<String, Integer>> runs) {
    if (runs.size() > 1) {
      assertThat(runs).flatMap(Map::keySet).containsAll(WANTED);
    }
  }

  private static final class Run {
    private final Random random;
    private final QuorumSimulation simulation;
    private final JournalFaults faults;
    private final Told told = new Told();
    private final List<SimulatedController> controllers;

    /** Voters that were removed from the voter set, or may have been. */
    private final Set<BrokerId> removed = new HashSet<>();

    /** On these depend leases and memberships; each node learns of them some time later. */
    private List<BrokerId> named;

    /** Whether the controllers have nothing to write. */
    private boolean idle;

    Run(Random random) {
      this.random = random;
      int voters = List.of(1, 3, 3, 3, 5).get(random.nextInt(5));
      this.simulation = new QuorumSimulation(random, voters);
      this.faults = new JournalFaults(simulation);
      this.named = simulation.nodes.get(0).named;
      this.controllers =
          simulation.nodes.stream()
              .map(node -> new SimulatedController(simulation, node, told))
              .toList();
    }

    void play() {
      controllers.get(random.nextInt(controllers.size())).recover();
      actSometimes();
      injected();
      simulation.run(FAULTS_MS);
      simulation.calmDown();
      checkNewestLogs();
      settle();
      // The cluster has settled: the controller belongs to one node, the others let go.
      simulation.nodes.forEach(Node::resign);
      simulation.run(100);
      controllers.get(0).recover();
      addRemovedVoters();
      simulation.run(CALM_MS);
      WriterCore writer = simulation.nodes.get(0).writer;
      WriterEpoch writerEpoch = writer == null ? null : writer.writerEpoch();
      assertThat(writerEpoch).isNotNull();
      assertThat(writerEpoch.voterSet().ids())
          .as("every removed voter is added again")
          .hasSize(simulation.nodes.size());
      assertThat(controllers.get(0).isActive())
          .as("the controller can write when nothing fails any more: %s", simulation.nodes)
          .isTrue();
      long end = simulation.ledger.lastIndex();
      for (Node node : simulation.nodes) {
        VoterCore voter = node.voter;
        assertThat(voter != null && voter.committed() >= end - 20)
            .as("every voter catches up: %s", node)
            .isTrue();
        assertThat(node.forgetful).as("every new disk is taken in: %s", node).isFalse();
        assertThat(node.damaged).as("all damage is repaired: %s", node).isFalse();
      }
    }

    /** A writer that remains in office brings all voters up to date, also one on an old copy. */
    private void settle() {
      simulation.run(SETTLING_MS / 2);
      WriterEpoch writing = newestEpoch();
      long committed = writing == null ? 0 : writing.committed();
      damage(() -> faults.copyOrRestore(simulation.randomNode()));
      idle = true;
      simulation.run(SETTLING_MS / 2);
      idle = false;
      if (writing != null && writing == newestEpoch()) {
        for (Node node : simulation.nodes) {
          if (writing.voterSet().has(node.id)) {
            assertThat(Objects.requireNonNull(node.voter).committed())
                .as("every voter catches up: %s", node)
                .isGreaterThanOrEqualTo(committed);
          }
        }
      }
    }

    private @Nullable WriterEpoch newestEpoch() {
      return simulation.nodes.stream()
          .map(node -> Objects.requireNonNull(node.writer).writerEpoch())
          .filter(Objects::nonNull)
          .max(Comparator.comparingInt(WriterEpoch::epoch))
          .orElse(null);
    }

    /** Apache Kafka gets the newest log of a majority when the nodes have stopped. */
    private void checkNewestLogs() {
      List<Node> nodes = simulation.nodes;
      for (int chosen = 0; chosen < 1 << nodes.size(); chosen++) {
        Node newest = null;
        int sound = 0;
        for (int i = 0; i < nodes.size(); i++) {
          Node node = nodes.get(i);
          if ((chosen & 1 << i) != 0 && isSound(node)) {
            sound++;
            newest = newest == null || isNewer(node, newest) ? node : newest;
          }
        }
        if (newest != null && sound >= simulation.majority()) {
          simulation.ledger.contained(Objects.requireNonNull(newest.log));
        }
      }
    }

    /** A stopped voter refuses to open damaged files, and cannot know that it is an old copy. */
    private static boolean isSound(Node node) {
      return !node.damaged && !node.isOldCopy() && !stopped(node).isCatchingUp(node.id);
    }

    private static boolean isNewer(Node one, Node other) {
      return Comparator.comparingInt(StoppedVoter::epoch)
              .thenComparingLong(StoppedVoter::endIndex)
              .compare(stopped(one), stopped(other))
          > 0;
    }

    private static StoppedVoter stopped(Node node) {
      try {
        return new StoppedVoter(Objects.requireNonNull(node.log));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** The controllers write whenever they can. */
    private void actSometimes() {
      simulation.at(
          10 + random.nextInt(40),
          () -> {
            if (!idle) {
              controllers.forEach(SimulatedController::act);
            }
            actSometimes();
          });
    }

    private void injected() {
      simulation.at(
          100 + random.nextInt(500),
          () -> {
            if (simulation.nowMs() < FAULTS_MS) {
              oneFault();
              injected();
            }
          });
    }

    private void oneFault() {
      Node node = simulation.randomNode();
      switch (random.nextInt(21)) {
        case 0, 1, 2 -> {
          if (node.isUp()) {
            node.crash();
            takeOverSoon();
          }
        }
        case 3, 4, 5, 6 -> {
          if (!node.isUp()) {
            node.start();
          }
        }
        case 7 -> simulation.cut(random.nextBoolean());
        case 8 -> {
          simulation.isolate(node);
          takeOverSoon();
          simulation.at(random.nextInt(4_000), simulation::heal);
        }
        case 9 -> simulation.heal();
        case 10 -> node.disk.fullAfter(random.nextInt(10_000));
        case 11 -> node.disk.emptied();
        case 12 -> loseDisk(node);
        case 13 -> changeVoters(node);
        case 14 -> damage(faults::damageEntries);
        case 15 -> damage(() -> faults.damageFile(node));
        case 16, 17, 18 -> damage(() -> copyOrRestore(node));
        default -> controllers.get(random.nextInt(controllers.size())).recover();
      }
    }

    /** Sometimes the voter is removed before any other has noticed the old copy. */
    private void copyOrRestore(Node node) {
      faults.copyOrRestore(node);
      if (node.isOldCopy() && random.nextInt(3) == 0) {
        changeVoters(node);
      }
    }

    private void takeOverSoon() {
      simulation.at(
          random.nextInt(1_000),
          () -> controllers.get(random.nextInt(controllers.size())).recover());
    }

    /** At most one voter is outside of the voter set at a time. */
    private void changeVoters(Node node) {
      if (!isKnown(named)) {
        return;
      }
      boolean sound =
          simulation.nodes.stream().noneMatch(n -> n.damaged || (n.forgetful && n != node));

      for (Node writing : simulation.nodes) {
        WriterCore writer = writing.writer;
        WriterEpoch epoch = writer == null ? null : writer.writerEpoch();
        if (writer == null || epoch == null) {
          continue;
        }
        if (!removed.isEmpty()) {
          removed.forEach(id -> add(id, writer));
        } else if (sound && simulation.nodes.size() > 1) {
          removed.add(node.id);
          UUID disk = epoch.voterSet().incarnationOf(node.id);
          CompletableFuture<?> _ =
              change(writer, node.id, disk == null ? VoterSet.ABSENT : disk, false)
                  .thenAccept(index -> {
                    simulation.seen(QuorumSimulation.VOTER_REMOVED);
                    name(named.stream().filter(id -> !id.equals(node.id)).toList());
                  });
        }
        return;
      }
    }

    /** Each node learns of the voters some time later, if it runs. */
    private void name(List<BrokerId> voters) {
      named = voters;
      simulation.nodes.forEach(node -> learn(node, voters));
    }

    private void learn(Node node, List<BrokerId> voters) {
      simulation.at(
          random.nextInt(500),
          () -> {
            if (!node.isUp()) {
              learn(node, voters);
            } else if (voters.equals(named)) {
              node.name(voters);
            }
          });
    }

    /** Whether all nodes that run have learned of the voters: until then no other change begins. */
    private boolean isKnown(List<BrokerId> voters) {
      return simulation.nodes.stream().allMatch(node -> !node.isUp() || node.named.equals(voters));
    }

    private void addRemovedVoters() {
      simulation.at(
          1_000,
          () -> {
            WriterCore writer = simulation.nodes.get(0).writer;
            if (writer != null) {
              List.copyOf(removed).forEach(id -> add(id, writer));
            }
            addRemovedVoters();
          });
    }

    /** A voter is named first, and gets the entries then. */
    private void add(BrokerId id, WriterCore writer) {
      if (!named.contains(id)) {
        name(Stream.concat(named.stream(), Stream.of(id)).sorted().toList());
      }
      if (!isKnown(named)) {
        return;
      }
      CompletableFuture<?> _ =
          change(writer, id, VoterSet.ABSENT, true)
              .whenComplete((index, failure) -> {
                if (index != null) {
                  simulation.seen(QuorumSimulation.VOTER_ADDED);
                  removed.remove(id);
                } else if (failure instanceof WireException refused
                    && refused.error() == ErrorCode.DUPLICATE_VOTER) {
                  checkRemovalFailed(id, writer);
                }
              });
    }

    /** The voter is in the set, if this is still the writer. */
    private void checkRemovalFailed(BrokerId id, WriterCore writer) {
      CompletableFuture<?> _ =
          writer.confirm(simulation.nowMs()).thenAccept(current -> removed.remove(id));
    }

    private CompletableFuture<Long> change(
        WriterCore writer, BrokerId id, UUID directory, boolean added) {
      return writer.change(new VoterChange(id, directory, added), simulation.nowMs());
    }

    /** A single voter has no other copy to repair from. */
    private void damage(Runnable fault) {
      if (simulation.nodes.size() > 1 && removed.isEmpty() && simulation.ledger.lastIndex() > 0) {
        fault.run();
      }
    }

    /** A minority of disks may be lost at a time; a lost one counts until it is taken in again. */
    private void loseDisk(Node node) {
      long lost = simulation.nodes.stream().filter(n -> n.forgetful).count();
      boolean minority = lost + 1 <= simulation.nodes.size() - simulation.majority();
      boolean sound = !node.forgetful && simulation.nodes.stream().noneMatch(n -> n.damaged);
      if (minority && sound && removed.isEmpty() && simulation.ledger.lastIndex() > 0) {
        node.replaceDisk(new SimulatedDisk());
        node.start();
      }
    }
  }
}
