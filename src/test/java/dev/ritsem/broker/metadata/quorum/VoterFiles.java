package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoterId;
import dev.ritsem.broker.metadata.quorum.VoterSegment.Found;
import dev.ritsem.broker.metadata.quorum.VoterSegment.Name;
import dev.ritsem.broker.metadata.quorum.VoterStateFile.VoterState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What is intact in a voter's directory, including the files that it has set aside. */
public final class VoterFiles {
  private final BrokerId id;
  private final @Nullable VoterState state;
  private final NavigableMap<LogEnd, QuorumEntry> entries = new TreeMap<>();

  /** The indexes of the entries that are not set aside. */
  private final BitSet inLog = new BitSet();

  private VoterFiles(BrokerId id, @Nullable VoterState state) {
    this.id = id;
    this.state = state;
  }

  public static VoterFiles read(BrokerId id, SimulatedDisk disk, Path directory) {
    try {
      // The process may have run out of file handles.
      SimulatedDisk copy = disk.copy();
      VoterFiles files = new VoterFiles(id, readState(copy, directory));
      for (Path file : copy.filesBelow(directory)) {
        Name name = nameOf(file);
        if (name != null) {
          for (Found found :
              VoterSegment.intactEntries(name, ByteBuffer.wrap(copy.content(file)))) {
            files.entries.put(LogEnd.of(found.entry()), found.entry());
            if (isSegment(file)) {
              files.inLog.set((int) found.entry().index());
            }
          }
        }
      }
      return files;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static @Nullable VoterState readState(SimulatedDisk disk, Path directory)
      throws IOException {
    try {
      return new VoterStateFile(disk, directory).read();
    } catch (DamagedJournalException noIntactCopy) {
      return null;
    }
  }

  private static boolean isSegment(Path file) {
    return Name.of(file.getFileName().toString()) != null;
  }

  private static @Nullable Name nameOf(Path file) {
    return Name.of(file.getFileName().toString().replaceFirst("^\\d+\\.", ""));
  }

  public BrokerId id() {
    return id;
  }

  /** Null if the voter's state is lost. */
  public @Nullable UUID incarnation() {
    return state == null ? null : state.incarnation();
  }

  /** Whether the votes and the end of the log are the same. */
  public boolean hasStateOf(VoterFiles other) {
    return Objects.equals(withoutOthers(), other.withoutOthers());
  }

  private @Nullable VoterState withoutOthers() {
    return state == null ? null : state.withOthers(List.of());
  }

  public boolean areEntriesAmong(List<VoterFiles> voters) {
    return entries.keySet().stream()
        .allMatch(entry -> voters.stream().anyMatch(voter -> voter.entries.containsKey(entry)));
  }

  /** Whether the last entry that this voter has confirmed, or a newer one, is intact somewhere. */
  public boolean isEndAmong(List<VoterFiles> voters) {
    return voters.stream().anyMatch(voter -> voter.entries.ceilingKey(flushed()) != null);
  }

  /** Whether the log has every entry up to the last one that another voter has confirmed. */
  public boolean hasLogOf(VoterFiles other) {
    return inLog.nextClearBit(1) > other.flushed().index();
  }

  /** Whether none of these voters has a newer entry. */
  public boolean hasNewestEntryOf(List<VoterFiles> voters) {
    return !entries.isEmpty()
        && voters.stream().allMatch(other -> other.entries.higherKey(entries.lastKey()) == null);
  }

  /** Whether this incarnation counts in the newest voter set that another voter has. */
  public boolean isMemberFor(VoterFiles other) {
    return state != null
        && other.entries.descendingMap().values().stream()
            .filter(entry -> entry.kind() == QuorumEntry.Kind.VOTER_SET)
            .limit(1)
            .anyMatch(entry -> VoterSet.decode(entry.payload()).counts(id, state.incarnation()));
  }

  /** Whether another voter has recorded that this one had more entries than it has now. */
  public boolean isKnownAsOldBy(VoterFiles witness) {
    if (state == null || witness.state == null) {
      return false;
    }
    StoredIndexes stored = new StoredIndexes();
    stored.addAll(witness.state.others());
    long lastIndex =
        entries.keySet().stream().mapToLong(LogEnd::index).reduce(flushed().index(), Math::max);
    return stored.hasForgotten(new VoterId(id, state.incarnation()), lastIndex);
  }

  @Override
  public String toString() {
    return "voter %s has the first %d entries, and the state %s"
        .formatted(id, inLog.nextClearBit(1) - 1, state);
  }

  private LogEnd flushed() {
    return state == null ? LogEnd.EMPTY : state.flushed();
  }
}
