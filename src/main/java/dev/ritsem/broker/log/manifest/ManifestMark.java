package dev.ritsem.broker.log.manifest;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.Removal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The empty file {@code GENERATION-START-TOPIC.journaled}, whose name has the generation and the
 * log start offset of the last journaled {@link LogManifest}, and the topic id. It lies with the
 * records, so it exposes an old copy of the journal, whose checksums are all valid. Kafka ignores
 * it. For the log's writer.
 */
public final class ManifestMark {
  public static final String SUFFIX = ".journaled";

  private static final Logger LOG = LoggerFactory.getLogger(ManifestMark.class);
  private static final Pattern NAME =
      Pattern.compile("(\\d{1,18})-(\\d{1,18})-([\\w-]{22})" + Pattern.quote(SUFFIX));

  private final Disk disk;
  private final Path directory;
  private final TopicId topicId;

  /** Null if there is none. */
  private volatile @Nullable Path file;

  private long generation;
  private long logStartOffset;

  private ManifestMark(Disk disk, Path directory, TopicId topicId) {
    this.disk = disk;
    this.directory = directory;
    this.topicId = topicId;
  }

  /**
   * Keeps the newest mark, and deletes all others.
   *
   * @param names of the files in the directory that have the suffix
   */
  public static ManifestMark read(Disk disk, Path directory, TopicId topicId, List<String> names)
      throws IOException {
    ManifestMark mark = new ManifestMark(disk, directory, topicId);
    for (String name : names) {
      Matcher fields = NAME.matcher(name);
      if (fields.matches()
          && fields.group(3).equals(topicId.toString())
          && (mark.file == null || Long.parseLong(fields.group(1)) > mark.generation)) {
        mark.file = directory.resolve(name);
        mark.generation = Long.parseLong(fields.group(1));
        mark.logStartOffset = Long.parseLong(fields.group(2));
      }
    }
    for (String name : names) {
      if (!directory.resolve(name).equals(mark.file)) {
        Removal.delete(disk, directory.resolve(name));
      }
    }
    return mark;
  }

  /** The topic that the marks in a directory name; empty unless there is exactly one. */
  static Optional<TopicId> topicIn(Disk disk, Path directory) throws IOException {
    List<String> ids =
        (disk.exists(directory) ? disk.list(directory) : List.<Disk.Entry>of())
            .stream()
                .map(entry -> NAME.matcher(entry.name()))
                .filter(Matcher::matches)
                .map(fields -> fields.group(3))
                .distinct()
                .toList();
    return ids.size() == 1 ? Optional.of(TopicId.parse(ids.get(0))) : Optional.empty();
  }

  /** Whether a directory has the very log that a manifest was journaled for. Blocks. */
  public static boolean isIn(Disk disk, Path directory, LogManifest journaled) throws IOException {
    return disk.exists(directory)
        && disk.list(directory).stream()
            .map(entry -> NAME.matcher(entry.name()))
            .anyMatch(fields ->
                fields.matches() && Long.parseLong(fields.group(1)) == journaled.generation());
  }

  /** Removes the marks of a log that Apache Kafka gets, which would not keep them up to date. */
  public static void removeFrom(Disk disk, Path directory) throws IOException {
    for (Disk.Entry entry : disk.list(directory)) {
      if (NAME.matcher(entry.name()).matches()) {
        Removal.delete(disk, entry.path());
      }
    }
  }

  /** Whether the directory now belongs to another topic. Any thread; mostly one system call. */
  public boolean isInOtherTopic() throws IOException {
    Path current = file;
    return (current == null || !disk.exists(current))
        && StoredTopicId.ofOtherTopic(disk, directory, topicId).isPresent();
  }

  /** Whether the directory may be a copy from before a manifest was journaled. */
  public boolean isOlderThan(LogManifest journaled) {
    return generation < journaled.generation();
  }

  /** Whether the journal is an old copy, or has lost the log's entries. */
  public boolean isNewerThan(LogManifest journaled) {
    return generation > journaled.generation();
  }

  /** The state without what an outdated journal has contributed to it. */
  public OpenState check(OpenState state) {
    LogManifest journaled = state.manifest();
    if (!isNewerThan(journaled)) {
      return state;
    }
    // Without any manifest, Apache Kafka may have moved the start since the mark was written.
    long start =
        journaled.generation() == 0
            ? Math.max(logStartOffset, state.logStartOffset())
            : logStartOffset;
    if (!journaled.requiresNothing() && !journaled.isLost()) {
      LOG.error(
          "{}: the replica journal is an old copy (manifest {} instead of {}); verifying the log. It cannot lead or join the ISR until it has been compared with the other replicas",
          directory,
          journaled.generation(),
          generation);
    }
    LogManifest known =
        journaled.requiresNothing() ? LogManifest.startingAt(start) : LogManifest.lost(start);
    return new OpenState(
        state.cleanShutdown(),
        state.recoveryPoint(),
        start,
        state.highWatermark(),
        known.withGeneration(generation),
        Integer.MAX_VALUE);
  }

  /**
   * Notes a manifest after the journal has it, and before the log acts on it. Does not wait for the
   * disk: the name becomes durable in order with the renames that delete segments.
   */
  public void advanceTo(LogManifest journaled) {
    if (file != null && journaled.generation() <= generation) {
      return;
    }
    Path next =
        directory.resolve(
            journaled.generation() + "-" + journaled.logStartOffset() + "-" + topicId + SUFFIX);
    try {
      moveTo(next);
    } catch (IOException e) {
      // The journal has the manifest, and a full disk must not keep retention from freeing space.
      LOG.warn("{} cannot be written ({}); the next manifest tries again", next, e.getMessage());
      return;
    }
    file = next;
    generation = journaled.generation();
    logStartOffset = journaled.logStartOffset();
  }

  private void moveTo(Path next) throws IOException {
    Path current = file;
    if (current != null && disk.exists(current)) {
      Removal.rename(disk, current, next);
    } else if (current != null && isInOtherTopic()) {
      // The mark would claim that topic's records.
      throw new IOException("the directory was replaced by that of another topic");
    } else {
      disk.open(next).close();
    }
  }
}
