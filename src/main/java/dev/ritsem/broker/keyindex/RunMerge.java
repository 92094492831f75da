package dev.ritsem.broker.keyindex;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** A merge of adjacent runs into a temporary file, in steps. No file is open between steps. */
final class RunMerge {
  /** One megabyte, because lookups wait for a step. */
  private static final int STEP_BLOCKS = 256;

  private final Disk disk;
  private final List<KeyRun> inputs;
  private final KeyRun output;
  private final Path temporary;
  private final List<KeyRun.RunReader> readers;

  /** How many entries of each input are merged. */
  private final long[] merged;

  private long blocks;

  private record Head(KeyEntry entry, int input) {}

  RunMerge(Disk disk, Path directory, List<KeyRun> inputs) {
    KeyRun last = inputs.getLast();
    this.disk = disk;
    this.inputs = List.copyOf(inputs);
    this.output = new KeyRun(inputs.get(0).fromOffset(), last.toOffset(), last.leaderEpoch());
    this.temporary = directory.resolve(output.name() + LogFileNames.TEMPORARY);
    this.readers = inputs.stream().map(run -> run.new RunReader(disk, directory)).toList();
    this.merged = new long[inputs.size()];
  }

  List<KeyRun> inputs() {
    return inputs;
  }

  KeyRun output() {
    return output;
  }

  Path temporary() {
    return temporary;
  }

  /** Returns whether the file is complete. After a failure the merge cannot continue. */
  boolean step() throws IOException {
    PriorityQueue<Head> heads = new PriorityQueue<>(Comparator.comparing(Head::entry));
    try (DiskFile file = disk.open(temporary)) {
      for (int input = 0; input < merged.length; input++) {
        addHead(heads, input);
      }
      for (int i = 0; i < STEP_BLOCKS && !heads.isEmpty(); i++) {
        output.write(file, blocks++, nextBlock(heads));
      }
      file.force();
    } finally {
      for (KeyRun.RunReader reader : readers) {
        reader.close();
      }
    }
    return heads.isEmpty();
  }

  private List<KeyEntry> nextBlock(PriorityQueue<Head> heads) throws IOException {
    List<KeyEntry> entries = new ArrayList<>(KeyRun.BLOCK_ENTRIES);
    while (entries.size() < KeyRun.BLOCK_ENTRIES && !heads.isEmpty()) {
      Head first = heads.remove();
      entries.add(first.entry());
      merged[first.input()]++;
      addHead(heads, first.input());
    }
    return entries;
  }

  private void addHead(PriorityQueue<Head> heads, int input) throws IOException {
    if (merged[input] < inputs.get(input).size()) {
      heads.add(new Head(readers.get(input).get(merged[input]), input));
    }
  }
}
