package dev.ritsem.broker.keyindex;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.Removal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.LongToIntFunction;

/**
 * A log-structured merge tree with one entry for each offset below {@link #endOffset}: adjacent
 * runs from offset 0 on, and then a tail on the heap. The remedy for every problem is to lower the
 * end offset, so that the entries are read from the log again. All methods may block.
 */
public final class KeyRuns {
  /** A run is merged with all newer runs when they have this many times its entries. */
  private static final int MERGE_RATIO = 3;

  private final Disk disk;
  private final Path directory;

  /** Oldest first, without gaps. */
  private final List<KeyRun> runs = new ArrayList<>();

  private Tail tail = new Tail();

  /** Oldest first. Newer runs are merged first, so they do not pile up behind a long merge. */
  private final Deque<RunMerge> merges = new ArrayDeque<>();

  private static final class Tail implements SortedEntries {
    private final List<KeyEntry> entries = new ArrayList<>();

    @Override
    public long size() {
      return entries.size();
    }

    @Override
    public KeyEntry get(long index) {
      return entries.get((int) index);
    }
  }

  private interface Search {
    /** Returns whether older entries are needed too. */
    boolean continuesAfter(SortedEntries entries) throws IOException;
  }

  private KeyRuns(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /** Finds the runs that match a log, and deletes all others. Reads no file. */
  public static KeyRuns open(
      Disk disk, Path directory, long logEndOffset, LongToIntFunction epochAt) throws IOException {
    KeyRuns opened = new KeyRuns(disk, directory);
    List<KeyRun> found =
        disk.list(directory).stream()
            .flatMap(file -> KeyRun.named(file.name()).stream())
            .sorted(
                Comparator.comparingLong(KeyRun::fromOffset).thenComparingLong(run -> -run.size()))
            .toList();
    for (KeyRun run : found) {
      if (run.fromOffset() == opened.endOffset()
          && run.size() > 0
          && run.toOffset() <= logEndOffset
          && run.leaderEpoch() == epochAt.applyAsInt(run.toOffset() - 1)) {
        opened.runs.add(run);
      }
    }
    opened.deleteUnusedFiles();
    return opened;
  }

  public long endOffset() {
    return runsEndOffset() + tail.size();
  }

  /** The end of the entries that are in files. */
  public long runsEndOffset() {
    return runs.isEmpty() ? 0 : runs.getLast().toOffset();
  }

  /** The number of runs, plus one for the tail. A search for a key may have to visit all. */
  int parts() {
    return runs.size() + 1;
  }

  /** Adds the entries of the next offsets. */
  public void add(List<KeyEntry> entries) {
    tail.entries.addAll(entries);
    Collections.sort(tail.entries);
  }

  /**
   * Turns the tail into a run. The file is not forced: the newest runs are quick to rebuild.
   *
   * @param leaderEpoch of the last record
   */
  public void writeTail(int leaderEpoch) throws IOException {
    KeyRun run = new KeyRun(runsEndOffset(), endOffset(), leaderEpoch);
    List<KeyEntry> entries = tail.entries;
    Path temporary = directory.resolve(run.name() + LogFileNames.TEMPORARY);
    try (DiskFile file = disk.open(temporary)) {
      for (int from = 0; from < entries.size(); from += KeyRun.BLOCK_ENTRIES) {
        int to = Math.min(entries.size(), from + KeyRun.BLOCK_ENTRIES);
        run.write(file, from / KeyRun.BLOCK_ENTRIES, entries.subList(from, to));
      }
    }
    Removal.rename(disk, temporary, directory.resolve(run.name()));
    runs.add(run);
    discardTail();
    planMerge();
  }

  /** Lowers the end offset to that of the runs. */
  public void discardTail() {
    tail = new Tail();
  }

  private void planMerge() {
    long freeFrom = merges.isEmpty() ? 0 : merges.getLast().output().toOffset();
    for (int i = 0; i < runs.size(); i++) {
      KeyRun run = runs.get(i);
      if (run.fromOffset() >= freeFrom
          && runsEndOffset() - run.toOffset() >= MERGE_RATIO * run.size()) {
        merges.addLast(new RunMerge(disk, directory, runs.subList(i, runs.size())));
        return;
      }
    }
  }

  public boolean isMerging() {
    return !merges.isEmpty();
  }

  /** Does one step of a merge, if there is one. A merge whose step fails is abandoned. */
  public void merge() throws IOException {
    RunMerge merge = merges.pollLast();
    if (merge == null) {
      return;
    }
    if (!merge.step()) {
      merges.addLast(merge);
      return;
    }
    Removal.rename(disk, merge.temporary(), directory.resolve(merge.output().name()));
    runs.add(runs.indexOf(merge.inputs().get(0)), merge.output());
    runs.removeAll(merge.inputs());
    disk.forceDirectory(directory);
    for (KeyRun input : merge.inputs()) {
      Removal.delete(disk, directory.resolve(input.name()));
    }
  }

  /** After a failure: deletes temporary files, and drops a run that was unreadable. */
  public void recoverFrom(IOException failure) throws IOException {
    truncateTo(failure instanceof KeyRun.UnreadableRunException run ? run.fromOffset : endOffset());
  }

  /** Durably removes at least the entries from an offset on, and abandons the merges. */
  public void truncateTo(long offset) throws IOException {
    if (offset < endOffset()) {
      discardTail();
      runs.removeIf(run -> run.toOffset() > offset);
    }
    merges.clear();
    deleteUnusedFiles();
  }

  private void deleteUnusedFiles() throws IOException {
    List<String> used = runs.stream().map(KeyRun::name).toList();
    boolean deleted = false;
    for (Disk.Entry file : disk.list(directory)) {
      if (file.name().contains(LogFileNames.KEY_RUN) && !used.contains(file.name())) {
        Removal.delete(disk, file.path());
        deleted = true;
      }
    }
    if (deleted) {
      disk.forceDirectory(directory);
    }
  }

  /** The last sequence number of each key; 0 for a key without records. */
  public long[] lastSequences(List<KeyHash> keys) throws IOException {
    long[] last = new long[keys.size()];
    searchNewestFirst(entries -> {
      for (int i = 0; i < last.length; i++) {
        last[i] = last[i] > 0 ? last[i] : lastSequence(entries, keys.get(i));
      }
      return Arrays.stream(last).anyMatch(sequence -> sequence == 0);
    });
    return last;
  }

  /** For each key, the highest number of its erasure markers, which are in no particular order. */
  long[] erasedTo(List<KeyHash> keys) throws IOException {
    long[] erased = new long[keys.size()];
    searchNewestFirst(entries -> {
      for (int i = 0; i < erased.length; i++) {
        erased[i] = Math.max(erased[i], lastSequence(entries, keys.get(i).markers()));
      }
      return true;
    });
    return erased;
  }

  private static long lastSequence(SortedEntries entries, KeyHash key) throws IOException {
    long count = entries.countUpTo(key, Long.MAX_VALUE);
    KeyEntry last = count == 0 ? null : entries.get(count - 1);
    return last != null && last.key().equals(key) ? last.sequence() : 0;
  }

  /** The entries of a key in an inclusive range of sequence numbers, newest first. */
  public List<KeyEntry> entries(KeyHash key, long fromSequence, long toSequence)
      throws IOException {
    List<KeyEntry> found = new ArrayList<>();
    long wanted = toSequence - fromSequence + 1;
    searchNewestFirst(entries -> {
      for (long i = entries.countUpTo(key, toSequence) - 1; i >= 0 && found.size() < wanted; i--) {
        KeyEntry entry = entries.get(i);
        if (!entry.key().equals(key) || entry.sequence() < fromSequence) {
          break;
        }
        found.add(entry);
      }
      return found.size() < wanted;
    });
    return found;
  }

  private void searchNewestFirst(Search search) throws IOException {
    boolean continues = search.continuesAfter(tail);
    for (int i = runs.size() - 1; i >= 0 && continues; i--) {
      try (KeyRun.RunReader reader = runs.get(i).new RunReader(disk, directory)) {
        continues = search.continuesAfter(reader);
      }
    }
  }
}
