package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoterId;
import dev.ritsem.broker.metadata.quorum.QuorumSimulation.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The faults of disks that return other data than was written, within what the journal promises to
 * survive: any number of voters have damage in different entries, or one voter loses more.
 */
final class JournalFaults {
  static final String SEVERAL_DAMAGED = "a majority is damaged";
  static final String FILE_DAMAGED = "file damaged";
  static final String FILE_LOST = "file lost";
  static final String OLD_COPY = "old copy restored";

  private static final int INDEX_OFFSET = 2 * Integer.BYTES;

  private final QuorumSimulation simulation;
  private final Random random;
  private final Map<Node, Copy> copies = new HashMap<>();

  /** The entries that were damaged since all voters were last intact. */
  private final Set<Long> damagedEntries = new HashSet<>();

  /** Whether the present damage may affect any number of entries. */
  private boolean extensive;

  private record Copy(VoterId voter, long lastIndex, Map<Path, byte[]> files) {}

  /** The bytes of an entry in a segment. */
  private record Extent(long index, int from, int to) {}

  JournalFaults(QuorumSimulation simulation) {
    this.simulation = simulation;
    this.random = simulation.random;
  }

  /** Damages one entry on each of several voters, a different one on each. */
  void damageEntries() {
    if (simulation.isIntact()) {
      damagedEntries.clear();
      extensive = false;
    }
    if (extensive || simulation.nodes.stream().anyMatch(node -> node.forgetful)) {
      return;
    }
    List<Node> nodes = new ArrayList<>(simulation.nodes);
    Collections.shuffle(nodes, random);
    nodes.stream()
        .limit(1 + random.nextInt(nodes.size()))
        .filter(node -> !node.damaged)
        .forEach(this::damageEntry);
    if (simulation.nodes.stream().filter(node -> node.damaged).count() >= simulation.majority()) {
      simulation.seen(SEVERAL_DAMAGED);
    }
  }

  private void damageEntry(Node node) {
    List<Path> segments = files(node, file -> file.toString().endsWith(".entries"));
    if (segments.isEmpty()) {
      return;
    }
    Path segment = pick(segments);
    byte[] bytes = content(node.disk, segment);
    List<Extent> entries = entriesIn(bytes);
    if (entries.isEmpty()) {
      return;
    }
    Extent entry = random.nextInt(4) == 0 ? entries.getLast() : pick(entries);
    if (isElsewhere(node, entry.index()) && damagedEntries.add(entry.index())) {
      spoil(bytes, entry.from(), entry.to());
      overwrite(node, segment, bytes);
    }
  }

  /** A committed entry is on a majority. */
  private boolean isElsewhere(Node node, long index) {
    return index <= simulation.ledger.lastIndex()
        || simulation.nodes.stream().noneMatch(other -> other != node && other.damaged);
  }

  /** Flips a bit in any file, zeroes a block of it, cuts it, or deletes it. */
  void damageFile(Node node) {
    if (!simulation.isIntact()) {
      return;
    }
    extensive = true;
    Path file = pick(files(node, any -> !any.toString().endsWith(".tmp")));
    byte[] bytes = content(node.disk, file);
    if (bytes.length == 0 || random.nextInt(3) == 0) {
      node.disk.lose(file);
      node.damaged = true;
      simulation.seen(FILE_LOST);
    } else if (random.nextInt(3) == 0) {
      overwrite(node, file, Arrays.copyOf(bytes, random.nextInt(bytes.length)));
    } else {
      spoil(bytes, 0, bytes.length);
      overwrite(node, file, bytes);
      simulation.seen(FILE_DAMAGED);
    }
  }

  /** Takes a copy of a node's files, or restarts the node on the last one. */
  void copyOrRestore(Node node) {
    Copy copy = copies.get(node);
    if (copy != null && simulation.isIntact() && isDetectable(node, copy)) {
      SimulatedDisk disk = new SimulatedDisk();
      copy.files().forEach(disk::put);
      node.replaceDisk(disk);
      node.start();
      simulation.seen(OLD_COPY);
    } else if (node.voter != null && !node.damaged && (copy == null || random.nextInt(4) == 0)) {
      Map<Path, byte[]> files = new TreeMap<>();
      files(node, any -> true).forEach(file -> files.put(file, content(node.disk, file)));
      copies.put(node, new Copy(node.voter.id(), node.voter.lastIndex(), files));
    }
  }

  /** Whether each other voter has recorded that the node stored more than the copy contains. */
  private boolean isDetectable(Node node, Copy copy) {
    return simulation.nodes.stream()
        .filter(other -> other != node)
        .allMatch(other -> other.hasRecorded(copy.voter(), copy.lastIndex() + 1));
  }

  /** Flips one bit, or zeroes a block, within a range. */
  private void spoil(byte[] bytes, int from, int to) {
    int at = from + random.nextInt(to - from);
    if (random.nextBoolean()) {
      bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
    } else {
      Arrays.fill(bytes, at, Math.min(to, at + 4_096), (byte) 0);
    }
  }

  private static void overwrite(Node node, Path file, byte[] bytes) {
    node.disk.put(file, bytes);
    node.damaged = true;
  }

  private static List<Extent> entriesIn(byte[] segment) {
    List<Extent> entries = new ArrayList<>();
    ByteBuffer bytes = ByteBuffer.wrap(segment);
    int from = 0;
    while (from + INDEX_OFFSET + Long.BYTES <= segment.length) {
      int size = bytes.getInt(from);
      if (size <= 0 || size > segment.length - from - INDEX_OFFSET) {
        break;
      }
      entries.add(new Extent(bytes.getLong(from + INDEX_OFFSET), from, from + INDEX_OFFSET + size));
      from += INDEX_OFFSET + size;
    }
    return entries;
  }

  private static List<Path> files(Node node, Predicate<Path> wanted) {
    return node.disk.files().stream()
        .filter(file -> QuorumSimulation.DIRECTORY.equals(file.getParent()))
        .filter(wanted)
        .toList();
  }

  private <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  private static byte[] content(SimulatedDisk disk, Path file) {
    try {
      return disk.content(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
