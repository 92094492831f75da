package dev.ritsem.broker.replication.journal;

import dev.ritsem.base.Sha256;
import dev.ritsem.broker.log.disk.BadSectors;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Snapshots, one file each: a record batch with one record, whose key is the persistence id, and
 * whose offset and timestamp are the sequence number and timestamp of the snapshot. The file name
 * has a hash of the id, the sequence number and the timestamp, so that opening reads only names. A
 * file gets its name after its content is durable.
 *
 * <p>Not thread-safe.
 */
final class SnapshotFiles {
  private static final String UNFINISHED_SUFFIX = ".tmp";
  private static final int HASH_BYTES = 16;

  /** Newest first: what a load tries in order. */
  private static final Comparator<Entry> NEWEST_FIRST =
      Comparator.comparingLong(Entry::sequenceNr).thenComparingLong(Entry::timestampMs).reversed();

  private static final Pattern NAME =
      Pattern.compile("([0-9a-f]{32})-(\\d{20})-(\\d{20})\\.snapshot");

  private final Disk disk;
  private final Path directory;
  private final JournalRepairs repairs;

  /** By the hash of the persistence id. */
  private final Map<String, List<Entry>> byHash = new HashMap<>();

  /** The persistence ids that {@link #drop} has read from the files. */
  private final Map<String, String> idsByHash = new HashMap<>();

  private SnapshotFiles(Disk disk, Path directory, JournalRepairs repairs) {
    this.repairs = repairs;
    this.disk = disk;
    this.directory = directory;
  }

  /** A snapshot that is there. */
  record Entry(String persistenceId, long sequenceNr, long timestampMs, Path path) {}

  /** Opens the directory, or creates it, and removes what a crash left unfinished. */
  static SnapshotFiles open(Disk disk, Path directory, JournalRepairs repairs) throws IOException {
    SnapshotFiles files = new SnapshotFiles(disk, directory, repairs);
    files.createDirectory();
    for (Disk.Entry found : disk.list(directory)) {
      Matcher name = NAME.matcher(found.name());
      if (name.matches()) {
        files.add(name.group(1), entryOf("", name, found.path()));
      } else if (found.name().endsWith(UNFINISHED_SUFFIX)) {
        Removal.delete(disk, found.path());
      }
    }
    return files;
  }

  private void createDirectory() throws IOException {
    disk.createDirectories(directory);
    // It has the SCRAM keys of the users.
    disk.closeToOthers(directory);
  }

  private static Entry entryOf(String persistenceId, Matcher name, Path path) {
    return new Entry(
        persistenceId, Long.parseLong(name.group(2)), Long.parseLong(name.group(3)), path);
  }

  /** An id's snapshots, newest first. */
  List<Entry> list(String persistenceId) {
    return byHash.getOrDefault(hash(persistenceId), List.of()).stream()
        .map(e -> new Entry(persistenceId, e.sequenceNr(), e.timestampMs(), e.path()))
        .sorted(NEWEST_FIRST)
        .toList();
  }

  /** Keeps a snapshot; it is durable on return. One of the same sequence number is replaced. */
  void save(String persistenceId, long sequenceNr, long timestampMs, byte[] bytes)
      throws IOException {
    String hash = hash(persistenceId);
    String name =
        String.format(Locale.ROOT, "%s-%020d-%020d.snapshot", hash, sequenceNr, timestampMs);
    Path path = directory.resolve(name);
    Path unfinished = directory.resolve(name + UNFINISHED_SUFFIX);
    if (!disk.exists(directory)) {
      createDirectory();
    }
    try (DiskFile file = Removal.openEmpty(disk, unfinished)) {
      ByteBuffer batch = batch(persistenceId, sequenceNr, timestampMs, bytes);
      file.write(batch, 0);
      file.force();
    }
    Removal.rename(disk, unfinished, path);
    disk.forceDirectory(directory);
    List<Entry> replaced =
        list(persistenceId).stream().filter(e -> e.sequenceNr() == sequenceNr).toList();
    remove(replaced);
    add(hash, new Entry(persistenceId, sequenceNr, timestampMs, path));
    for (Entry old : replaced) {
      if (!old.path().equals(path)) {
        Removal.delete(disk, old.path());
      }
    }
  }

  /** The content of a snapshot; empty if its file is missing, or was damaged and is set aside. */
  Optional<byte[]> read(Entry snapshot) throws IOException {
    if (!disk.exists(snapshot.path())) {
      remove(List.of(snapshot));
      repairs.missing(snapshot.path());
      return Optional.empty();
    }
    ByteBuffer id = StandardCharsets.UTF_8.encode(snapshot.persistenceId());
    ByteBuffer value =
        recordOf(snapshot).filter(one -> id.equals(one.key())).map(LogRecord::value).orElse(null);
    if (value == null) {
      repairs.setAside(disk, snapshot.path());
      remove(List.of(snapshot));
      return Optional.empty();
    }
    byte[] content = new byte[value.remaining()];
    value.duplicate().get(content);
    return Optional.of(content);
  }

  /** Empty if the file is damaged. */
  private Optional<LogRecord> recordOf(Entry snapshot) throws IOException {
    try (DiskFile file = disk.openForReading(snapshot.path())) {
      ByteBuffer bytes = BadSectors.readAll(file);
      return JournalScan.recordsAt(bytes, 0).stream()
          .findFirst()
          .filter(one -> JournalScan.hasHeader(RecordBatch.at(bytes, 0), snapshot.sequenceNr()));
    }
  }

  void delete(List<Entry> snapshots) throws IOException {
    remove(snapshots);
    for (Entry snapshot : snapshots) {
      Removal.delete(disk, snapshot.path());
    }
  }

  /**
   * Deletes the snapshots of ids that are never used again. Those of an id stay if none of them can
   * be read, because only the content names the id.
   */
  void drop(Predicate<String> isOver) throws IOException {
    for (String hash : List.copyOf(byHash.keySet())) {
      String persistenceId = idsByHash.computeIfAbsent(hash, this::readId);
      if (persistenceId != null && isOver.test(persistenceId)) {
        delete(list(persistenceId));
        byHash.remove(hash);
        idsByHash.remove(hash);
      }
    }
  }

  private @Nullable String readId(String hash) {
    for (Entry snapshot : byHash.getOrDefault(hash, List.of())) {
      try {
        ByteBuffer key = recordOf(snapshot).map(LogRecord::key).orElse(null);
        String id = key == null ? "" : StandardCharsets.UTF_8.decode(key.duplicate()).toString();
        if (hash(id).equals(hash)) {
          return id;
        }
      } catch (IOException e) {
        // Another snapshot may name the id. A load of this one reports the fault.
      }
    }
    return null;
  }

  private void add(String hash, Entry entry) {
    byHash.computeIfAbsent(hash, h -> new ArrayList<>()).add(entry);
  }

  private void remove(List<Entry> snapshots) {
    for (Entry snapshot : snapshots) {
      byHash
          .getOrDefault(hash(snapshot.persistenceId()), List.of())
          .removeIf(e -> e.path().equals(snapshot.path()));
    }
  }

  private static ByteBuffer batch(
      String persistenceId, long sequenceNr, long timestampMs, byte[] bytes) {
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      builder.baseOffset(sequenceNr);
      builder.append(
          timestampMs,
          StandardCharsets.UTF_8.encode(persistenceId),
          ByteBuffer.wrap(bytes),
          List.of());
      return builder.build();
    }
  }

  private static String hash(String persistenceId) {
    byte[] digest = Sha256.of(persistenceId);
    return HexFormat.of().formatHex(digest, 0, HASH_BYTES);
  }
}
