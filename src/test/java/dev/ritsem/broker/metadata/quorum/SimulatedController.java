package dev.ritsem.broker.metadata.quorum;

import static dev.ritsem.broker.metadata.quorum.QuorumSimulation.LIMITS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.metadata.quorum.JournalCommand.DeleteEvents;
import dev.ritsem.broker.metadata.quorum.JournalCommand.DeleteSnapshots;
import dev.ritsem.broker.metadata.quorum.JournalCommand.Event;
import dev.ritsem.broker.metadata.quorum.JournalCommand.SaveSnapshot;
import dev.ritsem.broker.metadata.quorum.JournalCommand.SnapshotKey;
import dev.ritsem.broker.metadata.quorum.JournalCommand.WriteEvents;
import dev.ritsem.broker.metadata.quorum.JournalContents.Place;
import dev.ritsem.broker.metadata.quorum.JournalContents.Snapshot;
import dev.ritsem.broker.metadata.quorum.QuorumSimulation.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A persistent actor on each node, all with the same persistence id. It replays the journal, then
 * writes events and sometimes a snapshot, after which it deletes older events. It stops at the
 * first failure. The acknowledged events of all nodes are recorded together.
 */
final class SimulatedController {
  private static final String ID = "cluster-metadata";

  /** More than a persistent actor has, so that the tails that are left behind are longer. */
  private static final int UNDER_WAY_MAX = 6;

  /** The acknowledged events, of all nodes. */
  static final class Told {
    /** By sequence number, the event's content. */
    final TreeMap<Long, Long> events = new TreeMap<>();

    /** Everything that was ever tried: content to sequence number. */
    final Map<Long, Long> tried = new HashMap<>();

    long snapshot;
    long contents;
    int recoveries;
  }

  private final QuorumSimulation simulation;
  private final Node node;
  private final Told told;
  private int life;
  private int epoch;
  private long highest;
  private long sinceSnapshot;
  private boolean recovering;
  private boolean active;
  private int underWay;

  /** The acknowledged events at the start of its replay; it must find them, and may find more. */
  private long toldEvent;

  private long toldSnapshot;

  SimulatedController(QuorumSimulation simulation, Node node, Told told) {
    this.simulation = simulation;
    this.node = node;
    this.told = told;
  }

  boolean isActive() {
    return active && life == node.life;
  }

  /** Becomes the controller, as it thinks. */
  void recover() {
    WriterCore writer = node.writer;
    if (writer == null || (recovering && life == node.life)) {
      return;
    }
    life = node.life;
    recovering = true;
    active = false;
    underWay = 0;
    toldEvent = told.events.isEmpty() ? 0 : told.events.lastKey();
    toldSnapshot = told.snapshot;
    // Only one actor at a time uses this node's journal.
    int mine = life;
    CompletableFuture<?> _ =
        writer
            .confirm(simulation.nowMs())
            .whenComplete((confirmed, failure) -> {
              if (mine != node.life) {
                return;
              }
              if (confirmed == null) {
                recovering = false;
              } else {
                awaitCommitted(confirmed.committed(), confirmed.epoch(), 1_000);
              }
            });
  }

  private void awaitCommitted(long index, int confirmedEpoch, int triesLeft) {
    VoterCore voter = node.voter;
    if (voter != null && voter.isReadableAt(index)) {
      node.guarded(() -> read(voter, confirmedEpoch));
    } else if (triesLeft > 0) {
      simulation.onNode(node, 20, () -> awaitCommitted(index, confirmedEpoch, triesLeft - 1));
    } else {
      recovering = false;
    }
  }

  private void read(VoterCore voter, int confirmedEpoch) throws IOException {
    recovering = false;
    epoch = confirmedEpoch;
    Map<Long, Long> found = events(voter);
    highest = voter.contents().highestSequenceNr(ID);
    long snapshot = newestSnapshot(voter);
    assertThat(snapshot)
        .as("an acknowledged snapshot stays, at %s", node)
        .isGreaterThanOrEqualTo(toldSnapshot);
    for (long n = snapshot + 1; n <= highest; n++) {
      assertThat(found).as("no gap in the events after the snapshot, at %s", node).containsKey(n);
    }
    told.events
        .subMap(snapshot, false, Math.max(snapshot, toldEvent), true)
        .forEach((n, content) ->
            assertThat(found.get(n))
                .as("acknowledged events stay: event %d at %s", n, node)
                .isEqualTo(content));
    found.forEach((n, content) -> assertThat(told.tried.get(content)).isEqualTo(n));
    told.recoveries++;
    active = true;
  }

  private Map<Long, Long> events(VoterCore voter) throws IOException {
    TreeMap<Long, Long> found = new TreeMap<>();
    for (Map.Entry<Long, Place> at : voter.contents().events(ID, 0, Long.MAX_VALUE).entrySet()) {
      WriteEvents write = (WriteEvents) JournalCommand.decode(voter.command(at.getValue()));
      for (Event event : write.events()) {
        if (event.sequenceNr() == at.getKey()) {
          found.put(event.sequenceNr(), event.bytes().duplicate().getLong());
        }
      }
    }
    return found;
  }

  private static long newestSnapshot(VoterCore voter) throws IOException {
    List<Snapshot> snapshots = voter.contents().snapshots(ID);
    if (snapshots.isEmpty()) {
      return 0;
    }
    SaveSnapshot saved =
        (SaveSnapshot) JournalCommand.decode(voter.command(snapshots.get(0).place()));
    assertThat(saved.bytes().duplicate().getLong()).isEqualTo(saved.key().sequenceNr());
    return saved.key().sequenceNr();
  }

  /** Starts a write if none is in flight. */
  void act() {
    if (!isActive() || underWay >= UNDER_WAY_MAX) {
      return;
    }
    if (sinceSnapshot > 40 && underWay == 0) {
      snapshot();
    } else {
      write();
    }
  }

  private void write() {
    List<Event> events = new ArrayList<>();
    Map<Long, Long> written = new HashMap<>();
    for (int i = simulation.random.nextInt(3); i >= 0; i--) {
      highest++;
      long content = ++told.contents;
      told.tried.put(content, highest);
      written.put(highest, content);
      events.add(new Event(highest, bytes(content, simulation.random.nextInt(300))));
    }
    sinceSnapshot += events.size();
    append(
        new WriteEvents(ID, events),
        () ->
            written.forEach((n, content) ->
                assertThat(told.events.put(n, content))
                    .as("no sequence number is acknowledged twice: %d", n)
                    .isNull()));
  }

  /** Saves a snapshot, then deletes what lies before it, one after the other. */
  private void snapshot() {
    sinceSnapshot = 0;
    long at = highest;
    long ageMs = simulation.nowMs();
    boolean large = simulation.random.nextInt(20) == 0;
    ByteBuffer bytes = bytes(at, large ? 8 * LIMITS.entryBytes() : 500);
    append(
        new SaveSnapshot(ID, new SnapshotKey(at, ageMs), bytes),
        () -> {
          told.snapshot = Math.max(told.snapshot, at);
          append(new DeleteEvents(ID, at), () -> deleteSnapshots(at));
        });
  }

  private void deleteSnapshots(long before) {
    @Nullable VoterCore voter = node.voter;
    if (voter != null) {
      List<SnapshotKey> old =
          voter.contents().snapshots(ID).stream()
              .map(Snapshot::key)
              .filter(key -> key.sequenceNr() < before)
              .toList();
      append(new DeleteSnapshots(ID, old), () -> {});
    }
  }

  private void append(JournalCommand command, Runnable then) {
    WriterCore writer = node.writer;
    if (writer == null || !isActive()) {
      return;
    }
    underWay++;
    int mine = life;
    CompletableFuture<?> _ =
        writer
            .append(epoch, command.encode(), simulation.nowMs())
            .whenComplete((index, failure) -> {
              if (index != null) {
                simulation.ledger.acknowledged(index, epoch);
              }
              if (mine != node.life || !active) {
                return;
              }
              underWay--;
              if (index == null) {
                active = false;
              } else {
                then.run();
              }
            });
  }

  private static ByteBuffer bytes(long content, int padding) {
    return ByteBuffer.allocate(Long.BYTES + padding).putLong(0, content);
  }
}
