package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.IdSource;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.metadata.quorum.VoterSegment.Found;
import dev.ritsem.broker.metadata.quorum.VoterSegment.Name;
import dev.ritsem.broker.metadata.quorum.VoterStateFile.VoterState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The recovery of a voter's directory. It checks the files against the end of the log that the
 * state file has recorded, which tells an incomplete last write from lost entries.
 *
 * <p>Damaged files are set aside, with all segments after them, so that what remains is a prefix of
 * the log. The voter keeps its identity if it knows what it has lost. Without its state it does
 * not, and continues as a new incarnation.
 */
final class VoterDirectory {
  /** The response to damage. */
  enum OnDamage {
    /** Throws {@link DamagedJournalException} and changes no file. */
    FAIL,
    /** Sets the files aside; other voters have the entries. */
    REPAIR
  }

  /** An intact segment, which is open, and its entries; only voter sets have their payload. */
  record Intact(VoterSegment segment, List<Found> entries) {}

  /**
   * The result of a recovery.
   *
   * @param segments may be empty
   * @param setAside the intact entries of all damaged files
   */
  record Recovered(
      VoterState state,
      LogStartFile.Content start,
      List<Intact> segments,
      SetAsideEntries setAside) {}

  private final Disk disk;
  private final Path directory;
  private final VoterStateFile stateFile;
  private final LogStartFile startFile;
  private final SetAsideFiles setAside;
  private final OnDamage onDamage;
  private final List<Intact> segments = new ArrayList<>();

  /** Null if the voter is new, or does not know what it has reported. */
  private @Nullable VoterState state;

  private boolean damaged;
  private LogEnd end = LogEnd.EMPTY;

  VoterDirectory(Disk disk, Path directory, VoterStateFile stateFile, OnDamage onDamage) {
    this.disk = disk;
    this.directory = directory;
    this.stateFile = stateFile;
    this.startFile = new LogStartFile(disk, directory);
    this.setAside = new SetAsideFiles(disk, directory);
    this.onDamage = onDamage;
  }

  /** Creates the directory if it is missing. It has the SCRAM keys of the users. */
  static void create(Disk disk, Path directory) throws IOException {
    disk.createDirectories(directory);
    disk.closeToOthers(directory);
  }

  /** Runs the recovery, once. The state is durable on return. */
  Recovered recover(IdSource ids) throws IOException {
    try {
      readState();
      LogStartFile.Content start = readStart();
      end = new LogEnd(start.start().previousEpoch(), start.start().index() - 1);
      readSegments(start);
      if (!damaged && end.isBefore(flushed())) {
        onDamage(tooShort(), List.of());
      }
      // Also without damage: a crash may have interrupted a repair before its last entries.
      SetAsideEntries entries = setAside.intactEntries();
      VoterState known = state == null ? newIncarnation(ids, entries) : state;
      stateFile.restore(known);
      return new Recovered(known, start, segments, entries);
    } catch (IOException | RuntimeException e) {
      for (Intact intact : segments) {
        intact.segment().close();
      }
      throw e;
    }
  }

  /** After damage it never reports an empty log, which could start a cluster without metadata. */
  private VoterState newIncarnation(IdSource ids, SetAsideEntries entries) {
    LogEnd flushed = entries.newest().max(damaged ? LogEnd.NOT_EMPTY : LogEnd.EMPTY);
    return VoterState.empty(ids.nextUuid()).withFlushed(flushed);
  }

  private void readState() throws IOException {
    try {
      state = stateFile.read();
      if (state == null && wasUsed()) {
        throw new DamagedJournalException(stateFile.path(), "the file is missing");
      }
    } catch (DamagedJournalException damage) {
      onDamage(damage, List.of());
    }
  }

  private boolean wasUsed() throws IOException {
    return !segmentNames().isEmpty()
        || disk.exists(startFile.path())
        || disk.exists(directory.resolve(SetAsideFiles.DIRECTORY_NAME));
  }

  private LogStartFile.Content readStart() throws IOException {
    try {
      return startFile.read();
    } catch (DamagedJournalException damage) {
      onDamage(damage, List.of(startFile.path()));
      return LogStartFile.Content.FIRST;
    }
  }

  private void readSegments(LogStartFile.Content start) throws IOException {
    Name first = new Name(start.generation(), start.start().index());
    List<Name> all = segmentNames();
    List<Name> names = all.stream().filter(name -> name.compareTo(first) >= 0).toList();
    try {
      for (Name name : names) {
        readSegment(name, start.generation(), segments.size() == names.size() - 1);
      }
    } catch (DamagedJournalException damage) {
      onDamage(damage, names.stream().skip(segments.size()).map(this::pathOf).toList());
    }
    // A crash has interrupted their deletion.
    for (Name obsolete : all.subList(0, all.size() - names.size())) {
      Removal.destroy(disk, pathOf(obsolete));
    }
  }

  private void readSegment(Name name, int generation, boolean isLast) throws IOException {
    if (!name.equals(new Name(generation, end.index() + 1))) {
      throw new DamagedJournalException(directory, "%s does not follow %s".formatted(name, end));
    }
    VoterSegment segment = new VoterSegment(disk, directory, name);
    try {
      List<Found> found = new ArrayList<>();
      boolean whole = segment.recover(end.epoch(), found);
      LogEnd reached = found.isEmpty() ? end : LogEnd.of(found.getLast().entry());
      // A segment is flushed before the next one is created, and before its end is recorded.
      if (!whole && (!isLast || state == null || reached.isBefore(flushed()))) {
        throw segment.damagedAt(segment.sizeInBytes());
      }
      segments.add(new Intact(segment, found.stream().map(Found::forIndex).toList()));
      end = reached;
    } catch (IOException | RuntimeException e) {
      segment.close();
      throw e;
    }
  }

  private DamagedJournalException tooShort() {
    return new DamagedJournalException(
        directory, "the log ends with %s, but %s was flushed".formatted(end, flushed()));
  }

  private void onDamage(DamagedJournalException damage, List<Path> files) throws IOException {
    if (onDamage == OnDamage.FAIL) {
      throw damage;
    }
    damaged = true;
    List<Path> moved = new ArrayList<>(files);
    if (flushed().equals(LogEnd.EMPTY)) {
      // The loss is unknown. The identity goes first, so that no crash leaves it with fewer
      // entries.
      state = null;
      moved.add(0, stateFile.path());
    }
    setAside.add(damage, moved);
  }

  private LogEnd flushed() {
    return state == null ? LogEnd.EMPTY : state.flushed();
  }

  private List<Name> segmentNames() throws IOException {
    return disk.list(directory).stream()
        .map(entry -> Name.of(entry.name()))
        .filter(Objects::nonNull)
        .sorted()
        .toList();
  }

  private Path pathOf(Name name) {
    return directory.resolve(name.toString());
  }
}
