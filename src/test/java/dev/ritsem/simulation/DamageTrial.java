package dev.ritsem.simulation;

import dev.ritsem.broker.log.SimulatedDisk;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * A fault that was tried on a copy of a machine's disk, and has not happened yet.
 *
 * @param after the copy
 * @param target the file or directory at which the fault aims
 * @param changed the files that differ between the disk and the copy, or exist on only one
 */
record DamageTrial(
    Fault fault, Machine victim, SimulatedDisk after, Path target, List<Path> changed) {
  static DamageTrial of(Fault fault, Machine victim, SimulatedDisk after, Path target) {
    SimulatedDisk before = victim.disk();
    return new DamageTrial(
        fault,
        victim,
        after,
        target,
        Stream.concat(before.files().stream(), after.files().stream())
            .distinct()
            .filter(file ->
                !before.exists(file)
                    || !after.exists(file)
                    || !Arrays.equals(
                        SegmentScanner.content(before, file), SegmentScanner.content(after, file)))
            .toList());
  }

  SimulatedDisk before() {
    return victim.disk();
  }

  boolean hitsRunningBroker() {
    return victim.isAlive();
  }

  boolean changes(Path fileOrDirectory) {
    return changed.stream().anyMatch(file -> file.startsWith(fileOrDirectory));
  }

  /** Whether a running process may go on writing to this file, although its name is gone. */
  boolean unlinks(Path file) {
    return hitsRunningBroker()
        && !fault.changesContent()
        && (changes(file) || file.startsWith(target));
  }
}
