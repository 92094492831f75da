package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The faults that change what a disk had stored, in any file or directory. Names only decide how
 * often a file is chosen. Each fault is tried on a copy first, for the {@link FaultBudget}.
 */
final class DiskDamage {
  private static final Path ROOT = Path.of("/");
  private static final int ATTEMPTS_MAX = 3;

  private final Cluster cluster;
  private final Random random;
  private final FaultBudget budget;
  private final Map<BrokerId, List<SimulatedDisk>> backups = new TreeMap<>();

  private final DamageAim aim;
  private int injected;

  /** A change of a disk, which is the same for the disk and for a copy of it. */
  private record Change(Path target, String description, Consumer<SimulatedDisk> action) {}

  DiskDamage(Cluster cluster, FaultBudget budget) {
    this.cluster = cluster;
    this.random = cluster.random();
    this.budget = budget;
    this.aim = cluster.scenario().aim();
  }

  int injected() {
    return injected;
  }

  /** Takes a snapshot of a disk, whether its process runs, has crashed or has stopped. */
  void backUp(BrokerId broker) {
    backups.computeIfAbsent(broker, id -> new ArrayList<>()).add(disk(broker).copy());
  }

  /** Does nothing if the fault finds no target that the budget allows. */
  void inject(Fault fault, BrokerId victim) {
    boolean done = false;
    for (int attempt = 0; attempt < ATTEMPTS_MAX && !done; attempt++) {
      done = attempt(fault, victim, anyKind(victim));
    }
  }

  /** Damages a segment of one replica, if the budget allows it. */
  void inject(Fault fault, BrokerId victim, ObservedPartition partition) {
    attempt(fault, victim, partition.scanner(victim).segments(disk(victim))::contains);
  }

  /** Damages the same kind of file on all brokers, each in a place of its own. */
  void injectEverywhere(Fault fault) {
    Predicate<Path> kind = anyKind(any(cluster.brokers()));
    cluster.brokers().forEach(broker -> attempt(fault, broker, kind));
  }

  private boolean attempt(Fault fault, BrokerId victim, Predicate<Path> kind) {
    List<Path> files = disk(victim).files().stream().filter(kind).toList();
    if (files.isEmpty()) {
      return false;
    }
    Path file = random.nextInt(100) < aim.percentNewest() ? files.getLast() : any(files);
    Change change = draw(fault, victim, file);
    if (change == null) {
      return false;
    }
    SimulatedDisk trial = disk(victim).copy();
    change.action().accept(trial);
    DamageTrial damage = DamageTrial.of(fault, cluster.machine(victim), trial, change.target());
    if (damage.changed().isEmpty() || !budget.takeDamage(damage)) {
      return false;
    }
    cluster
        .trace()
        .fault(
            "%s broker %s has %s: %s"
                .formatted(
                    damage.hitsRunningBroker() ? "running" : "stopped",
                    victim,
                    fault,
                    change.description()));
    change.action().accept(disk(victim));
    injected++;
    return true;
  }

  /**
   * Files whose paths differ only in numbers are of one kind, so that rare kinds get their turn.
   */
  private Predicate<Path> anyKind(BrokerId broker) {
    boolean favored = random.nextInt(100) < aim.percent();
    List<String> kinds =
        disk(broker).files().stream()
            .filter(file -> !favored || aim.target().includes(file))
            .map(DiskDamage::kindOf)
            .distinct()
            .toList();
    String kind = kinds.isEmpty() ? "" : any(kinds);
    return file -> kindOf(file).equals(kind);
  }

  /** A partition's number counts, so that a fault can hit all replicas of one partition. */
  private static String kindOf(Path file) {
    return file.toString().replaceAll("[0-9a-f]{32}|\\d{2,}", "");
  }

  private @Nullable Change draw(Fault fault, BrokerId victim, Path file) {
    return switch (fault) {
      case LOST_FILE -> loseFiles(victim, file);
      case LOST_DIRECTORY -> lose(anyDirectoryAbove(file));
      case WIPED_DISK -> lose(ROOT);
      case RESTORED_BACKUP -> restorePart(victim, file);
      default -> changeContent(fault, victim, file);
    };
  }

  /** The file alone, or with those that differ only in their extension. */
  private Change loseFiles(BrokerId victim, Path file) {
    String stem = file.toString().replaceFirst("(?<=[^/]\\.)[^/]*$", "");
    List<Path> lost =
        random.nextBoolean()
            ? List.of(file)
            : disk(victim).files().stream().filter(one -> one.toString().startsWith(stem)).toList();
    return new Change(file, lost.toString(), disk -> lost.forEach(disk::lose));
  }

  private Path anyDirectoryAbove(Path file) {
    int parents = file.getNameCount() - 1;
    int depth = random.nextInt(4) > 0 ? parents : 1 + random.nextInt(parents);
    return ROOT.resolve(file.subpath(0, depth));
  }

  private static Change lose(Path directory) {
    return new Change(directory, directory.toString(), disk -> disk.loseDirectory(directory));
  }

  private @Nullable Change restorePart(BrokerId victim, Path file) {
    return switch (random.nextInt(8)) {
      case 0 -> restore(victim, BrokerProcess.JOURNAL);
      case 1 -> restoreDeleted(victim);
      case 2, 3 -> restore(victim, anyDirectoryAbove(file));
      default -> restore(victim, ROOT);
    };
  }

  /** A lost write returns a file to its earlier content; this returns one that no longer exists. */
  private @Nullable Change restoreDeleted(BrokerId victim) {
    SimulatedDisk backup = anyBackup(victim);
    SimulatedDisk disk = disk(victim);
    List<Path> deleted =
        backup == null
            ? List.of()
            : backup.files().stream()
                .filter(file ->
                    !disk.exists(file) && disk.exists(Objects.requireNonNull(file.getParent())))
                .toList();
    if (backup == null || deleted.isEmpty()) {
      return null;
    }
    Path file = any(deleted);
    byte[] bytes = SegmentScanner.content(backup, file);
    return new Change(file, "the deleted " + file, one -> one.put(file, bytes));
  }

  /** Sometimes the voter's files are on a disk of their own. */
  private @Nullable Change restore(BrokerId victim, Path directory) {
    SimulatedDisk original = anyBackup(victim);
    if (original == null) {
      return null;
    }
    SimulatedDisk backup = original.copy();
    boolean withVoter = random.nextBoolean();
    if (!withVoter) {
      backup.restore(disk(victim), BrokerProcess.METADATA);
    }
    return new Change(
        directory,
        directory + (withVoter ? "" : ", except for the voter's files"),
        disk -> disk.restore(backup, directory));
  }

  private @Nullable Change changeContent(Fault fault, BrokerId victim, Path file) {
    SimulatedDisk disk = disk(victim);
    byte[] bytes = SegmentScanner.content(disk, file);
    if (bytes.length == 0) {
      return null;
    }
    SimulatedDisk backup = anyBackup(victim);
    ContentDamage.Result result =
        ContentDamage.of(
            fault,
            new ContentDamage.Target(
                bytes,
                new ArrayList<>(SegmentScanner.batchesIn(bytes).keySet()),
                backup != null && backup.exists(file)
                    ? SegmentScanner.content(backup, file)
                    : new byte[0],
                () -> SegmentScanner.content(disk, anyOtherFile(disk, file))),
            random);
    int changedAt = Arrays.mismatch(bytes, result.bytes());
    boolean unreadable =
        fault == Fault.ZEROED_BLOCK
            && changedAt >= 0
            && random.nextBoolean()
            && SparedFiles.mayHaveIoErrors(file);
    return new Change(
        file,
        file + ", " + result.description() + (unreadable ? ", unreadable" : ""),
        one -> {
          one.put(file, result.bytes());
          if (unreadable) {
            breakSector(one, file, changedAt);
          }
        });
  }

  private static void breakSector(SimulatedDisk disk, Path file, int position) {
    try {
      disk.breakSector(file, position);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Often the newest one. */
  private @Nullable SimulatedDisk anyBackup(BrokerId broker) {
    List<SimulatedDisk> all = backups.get(broker);
    if (all == null) {
      return null;
    }
    return random.nextInt(3) == 0 ? all.getLast() : any(all);
  }

  /** Often one with the same format, whose bytes look valid. */
  private Path anyOtherFile(SimulatedDisk disk, Path file) {
    String format = random.nextBoolean() ? file.toString().replaceFirst(".*[./]", "") : "";
    return any(disk.files().stream().filter(one -> one.toString().endsWith(format)).toList());
  }

  private SimulatedDisk disk(BrokerId broker) {
    return cluster.machine(broker).disk();
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
