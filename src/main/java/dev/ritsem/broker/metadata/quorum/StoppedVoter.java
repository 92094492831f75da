package dev.ritsem.broker.metadata.quorum;

import akka.actor.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.persistence.PersistentRepr;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.quorum.JournalCommand.Event;
import dev.ritsem.broker.metadata.quorum.JournalCommand.SaveSnapshot;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.WriterId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log of a voter that does not run. It is read to its end, because a voter does not know which
 * of its last entries are committed. As in an election, the newest log of a majority has all
 * committed entries: that with the highest epoch, then the highest end.
 */
public final class StoppedVoter implements AutoCloseable {
  /** More than the elections that a voter can have missed. */
  private static final int EPOCHS_SKIPPED = 1_000;

  private final VoterLog log;
  private final JournalContents contents;

  /**
   * The stored state of a persistent actor.
   *
   * @param snapshot the newest one; null if there is none
   * @param events after the snapshot
   */
  public record Recovery(@Nullable Object snapshot, List<Object> events) {
    public Recovery {
      events = List.copyOf(events);
    }
  }

  StoppedVoter(VoterLog log) throws IOException {
    this.log = log;
    this.contents = new JournalContents(log.start());
    long next = log.start().index();
    while (next <= log.lastIndex()) {
      List<QuorumEntry> entries =
          log.read(next, log.lastIndex(), QuorumLimits.DEFAULT.messageBytes());
      entries.forEach(contents::apply);
      next += entries.size();
    }
  }

  /**
   * Opens the log.
   *
   * @param directory of a voter, locked by this process
   */
  public static StoppedVoter open(Disk disk, Path directory, IdSource ids) throws IOException {
    VoterLog log = VoterLog.open(disk, directory, ids, QuorumNode.SEGMENT_BYTES);
    try {
      return new StoppedVoter(log);
    } catch (IOException | RuntimeException e) {
      log.close();
      throw e;
    }
  }

  /**
   * Records that this node has been in a cluster. If its journal is missing, it then opens as a
   * damaged one instead of a new one, so that such voters never start a cluster without metadata.
   */
  public static void expectJournal(Disk disk, Path directory) throws IOException {
    if (!disk.exists(new VoterStateFile(disk, directory).path())) {
      disk.createDirectories(directory.resolve(SetAsideFiles.DIRECTORY_NAME));
    }
  }

  /** The epoch of the last entry. */
  public int epoch() {
    return log.lastEpoch();
  }

  /** The index after the last entry. */
  public long endIndex() {
    return log.lastIndex() + 1;
  }

  /**
   * Whether this voter has lost its disk or entries, and has not caught up yet. It may lack entries
   * that it had confirmed, so the newest log of a majority with it may lack them too.
   */
  public boolean isCatchingUp(BrokerId self) {
    VoterSet voters = log.voterSet();
    return log.isIncomplete()
        || voters.members().isEmpty()
        || (voters.has(self) && !voters.counts(self, log.incarnation()));
  }

  /** What a persistent actor with this id would recover, if all entries were committed. */
  public Recovery recovery(String persistenceId, ActorSystem<?> system) throws IOException {
    EventSerialization serialization = new EventSerialization(Adapter.toClassic(system));
    Object snapshot = null;
    long from = 1;
    List<JournalContents.Snapshot> snapshots = contents.snapshots(persistenceId);
    if (!snapshots.isEmpty()) {
      JournalContents.Snapshot newest = snapshots.get(0);
      SaveSnapshot saved = (SaveSnapshot) JournalCommand.decode(log.command(newest.place()));
      snapshot = serialization.deserializeSnapshot(saved.bytes());
      from = newest.key().sequenceNr() + 1;
    }
    List<Event> events =
        log.events(
            contents.events(persistenceId, from, Long.MAX_VALUE),
            Integer.MAX_VALUE,
            Integer.MAX_VALUE);
    return new Recovery(
        snapshot,
        events.stream()
            .map(event -> serialization.deserialize(event.sequenceNr(), event.bytes()).payload())
            .toList());
  }

  /** The members of the newest voter set; none if it is dissolved. */
  public List<BrokerId> voters() {
    return log.voterSet().ids();
  }

  /**
   * Ends the voter set, because too many of its members have lost their disks. As at the first
   * start of a cluster, the next election needs all named voters, and makes a new set of the disks
   * that they have then. This log wins it. Entries that only the lost disks had are gone.
   *
   * @param events are appended for the persistent actor, each in one entry
   */
  public void dissolveVoterSet(
      BrokerId self, IdSource ids, String persistenceId, List<?> events, ActorSystem<?> system)
      throws IOException {
    int epoch = Math.addExact(Math.max(log.currentEpoch(), log.lastEpoch()), EPOCHS_SKIPPED);
    List<QuorumEntry> entries = new ArrayList<>();
    entries.add(
        new QuorumEntry(endIndex(), epoch, QuorumEntry.Kind.VOTER_SET, VoterSet.NONE.encode()));
    EventSerialization serialization = new EventSerialization(Adapter.toClassic(system));
    long sequenceNr = contents.highestSequenceNr(persistenceId);
    for (Object event : events) {
      PersistentRepr stored =
          PersistentRepr.apply(
              event, ++sequenceNr, persistenceId, "", false, ActorRef.noSender(), "rebuild");
      JournalCommand write =
          new JournalCommand.WriteEvents(
              persistenceId,
              List.of(new Event(sequenceNr, ByteBuffer.wrap(serialization.serialize(stored)))));
      entries.add(
          new QuorumEntry(
              endIndex() + entries.size(), epoch, QuorumEntry.Kind.WHOLE, write.encode()));
    }
    log.vote(epoch, new WriterId(self, ids.nextUuid()));
    log.append(entries, log.committedOnDisk());
    log.force();
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
