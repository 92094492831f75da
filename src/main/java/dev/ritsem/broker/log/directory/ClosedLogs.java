package dev.ritsem.broker.log.directory;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.log.Checkpointed;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.CheckpointFile;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.epoch.LeaderEpochs;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.manifest.StoredTopicId;
import dev.ritsem.broker.log.manifest.StoredTopicId.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logs of a directory as an orderly stop left them, so that the next start need not open them.
 * Until a log is opened its entry stays here.
 *
 * <p>The file belongs to the mark of the clean shutdown, which is written after it. The next start
 * removes both before anything else changes. A line per log, and a checksum at the end:
 *
 * <pre>
 *  1
 *  topic-id partition topic log-start log-end segments bytes newest-of-first-segment-ms epoch:offset,…
 *  #crc32c 3190843710
 * </pre>
 */
public final class ClosedLogs {
  private static final Logger LOG = LoggerFactory.getLogger(ClosedLogs.class);

  static final String FILE = "closed-logs-checkpoint";

  private static final String VERSION = "1\n";
  private static final String CHECKSUM = "#crc32c ";
  private static final String NO_EPOCHS = "-";

  private final Map<TopicPartition, ClosedLog> logs = new ConcurrentHashMap<>();

  private boolean changed;

  private ClosedLogs() {}

  /**
   * Reads the file and removes it.
   *
   * @param valid whether the last process stopped in order
   */
  public static ClosedLogs take(Disk disk, Path directory, boolean valid) throws IOException {
    ClosedLogs closed = new ClosedLogs();
    Path file = directory.resolve(FILE);
    try {
      if (valid) {
        for (ClosedLog log : read(file, AtomicFile.readDerivedText(disk, file))) {
          if (hasItsRecords(disk, directory, log)) {
            closed.logs.put(log.id().topicPartition(), log);
          } else {
            closed.changed |= log.sizeInBytes() > 0;
          }
        }
      }
    } catch (NoSuchFileException e) {
      return closed;
    } catch (CorruptFileException e) {
      LOG.warn("{}; opening all logs immediately", e.getMessage());
      closed.changed = true;
    }
    Removal.delete(disk, file);
    return closed;
  }

  /**
   * Whether the segments are as large as they were. If not, the log is opened at the start: its
   * replica must not return to the ISR for records that it has lost.
   */
  private static boolean hasItsRecords(Disk disk, Path directory, ClosedLog log) {
    Path files = directory.resolve(log.id().topicPartition().toString());
    try {
      return log.sizeInBytes()
          == disk.list(files).stream()
              .filter(file -> file.name().endsWith(LogFileNames.LOG))
              .mapToLong(Disk.Entry::sizeInBytes)
              .sum();
    } catch (IOException e) {
      LOG.debug("{} will be opened at startup, which will report the error", files, e);
      return false;
    }
  }

  /** Whether a log may have lost records since the stop. */
  public boolean haveChanged() {
    return changed;
  }

  /** Writes the file; the mark of the clean shutdown must follow. */
  public static void write(Disk disk, Path directory, Collection<? extends Checkpointed> logs)
      throws IOException {
    List<ClosedLog> closed = new ArrayList<>(logs.size());
    for (Checkpointed log : logs) {
      ClosedLog state = log.closed();
      if (state != null) {
        closed.add(state);
      }
    }
    AtomicFile.replaceDurably(disk, directory.resolve(FILE), text(closed));
  }

  /** The topic id of a partition whose log was not opened since the start. */
  public Optional<StoredTopicId> topicIdOf(TopicPartition partition) {
    return Optional.ofNullable(logs.get(partition))
        .map(log -> new StoredTopicId(log.id().topicId(), Checksum.CONFIRMED));
  }

  /**
   * Takes out the state of a log.
   *
   * @param checkpoints of the partition: if they differ, Apache Kafka has used the directory since
   *     the file was written
   * @return null if the log must be opened
   */
  public @Nullable ClosedLog take(TopicIdPartition id, OpenState checkpoints) {
    ClosedLog log = logs.remove(id.topicPartition());
    return log != null
            && log.id().equals(id)
            && checkpoints.cleanShutdown()
            && checkpoints.recoveryPoint() == log.recoveryPoint()
            && checkpoints.highWatermark() == log.highWatermark()
            && checkpoints.logStartOffset() == log.logStartOffset()
        ? log
        : null;
  }

  /** The log is opened, or deleted. */
  public void forget(TopicPartition partition) {
    logs.remove(partition);
  }

  static String text(List<ClosedLog> logs) {
    StringBuilder text = new StringBuilder(VERSION);
    for (ClosedLog log : logs) {
      text.append(log.id().topicId())
          .append(' ')
          .append(log.id().partition())
          .append(' ')
          .append(log.id().topic())
          .append(' ')
          .append(log.logStartOffset())
          .append(' ')
          .append(log.logEndOffset())
          .append(' ')
          .append(log.segmentCount())
          .append(' ')
          .append(log.sizeInBytes())
          .append(' ')
          .append(log.newestOfFirstSegmentMs())
          .append(' ');
      appendEpochs(text, log.epochs());
      text.append('\n');
    }
    long checksum = checksum(text);
    return text.append(CHECKSUM).append(checksum).append('\n').toString();
  }

  private static void appendEpochs(StringBuilder text, LeaderEpochs epochs) {
    if (epochs.entries().isEmpty()) {
      text.append(NO_EPOCHS);
    }
    for (int i = 0; i < epochs.entries().size(); i++) {
      LeaderEpochs.Entry entry = epochs.entries().get(i);
      text.append(i == 0 ? "" : ",").append(entry.epoch()).append(':').append(entry.startOffset());
    }
  }

  static List<ClosedLog> read(Path file, String text) throws CorruptFileException {
    int end = text.lastIndexOf(CHECKSUM);
    if (end < 0
        || !text.startsWith(VERSION)
        || !text.substring(end).equals(CHECKSUM + checksum(text.substring(0, end)) + "\n")) {
      throw new CorruptFileException(file, "unknown version or checksum mismatch");
    }
    return text.substring(VERSION.length(), end).lines().map(ClosedLogs::log).toList();
  }

  private static ClosedLog log(String line) {
    String[] parts = line.split(" ", -1);
    return new ClosedLog(
        new TopicIdPartition(TopicId.parse(parts[0]), parts[2], Integer.parseInt(parts[1])),
        Long.parseLong(parts[3]),
        Long.parseLong(parts[4]),
        Integer.parseInt(parts[5]),
        Long.parseLong(parts[6]),
        Long.parseLong(parts[7]),
        epochs(parts[8]));
  }

  private static LeaderEpochs epochs(String text) {
    if (text.equals(NO_EPOCHS)) {
      return LeaderEpochs.NONE;
    }
    List<LeaderEpochs.Entry> entries = new ArrayList<>();
    for (String entry : text.split(",", -1)) {
      int colon = entry.indexOf(':');
      entries.add(
          new LeaderEpochs.Entry(
              Integer.parseInt(entry.substring(0, colon)),
              Long.parseLong(entry.substring(colon + 1))));
    }
    return LeaderEpochs.of(entries);
  }

  private static long checksum(CharSequence text) {
    return CheckpointFile.checksum(
        ByteBuffer.wrap(text.toString().getBytes(StandardCharsets.UTF_8)));
  }
}
