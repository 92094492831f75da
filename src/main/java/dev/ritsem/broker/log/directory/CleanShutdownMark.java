package dev.ritsem.broker.log.directory;

import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.Removal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that is in a log directory only between a clean shutdown and the next start, like
 * Kafka's CleanShutdownFileHandler. Its broker epoch tells the controller that no other incarnation
 * has used the logs since (KIP-966).
 */
final class CleanShutdownMark {
  private static final Logger LOG = LoggerFactory.getLogger(CleanShutdownMark.class);

  static final long NO_BROKER_EPOCH = -1;

  private static final String FILE = ".kafka_cleanshutdown";
  private static final Pattern BROKER_EPOCH = Pattern.compile("\"brokerEpoch\":(\\d{1,18})}");

  private static final Pattern TRASH_BYTES = Pattern.compile("\"trashBytes\":(\\d{1,18})");

  private final Disk disk;
  private final Path directory;
  private final Path file;

  CleanShutdownMark(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
    this.file = directory.resolve(FILE);
  }

  boolean exists() throws IOException {
    return disk.exists(file);
  }

  /**
   * The broker epoch in a mark that exists; {@link #NO_BROKER_EPOCH} if it has none.
   *
   * @param trashBytes of the deleted topics now. No checkpoint lists those, so only this tells that
   *     they have lost records
   */
  long brokerEpoch(long trashBytes) {
    try {
      String text = AtomicFile.readText(disk, file);
      Matcher epoch = BROKER_EPOCH.matcher(text);
      Matcher trash = TRASH_BYTES.matcher(text);
      boolean hasItsTrash = trashBytes == (trash.find() ? Long.parseLong(trash.group(1)) : 0);
      return hasItsTrash && epoch.find() ? Long.parseLong(epoch.group(1)) : NO_BROKER_EPOCH;
    } catch (IOException e) {
      LOG.warn("{} cannot be read; the controller will prefer other replicas as leaders", file, e);
      return NO_BROKER_EPOCH;
    }
  }

  /** Marks the directory as in use: after a crash the next start scans it. */
  void remove() throws IOException {
    Removal.delete(disk, file);
    disk.forceDirectory(directory);
  }

  void write(long brokerEpoch, long trashBytes) throws IOException {
    String trash = trashBytes == 0 ? "" : "\"trashBytes\":" + trashBytes + ",";
    AtomicFile.replaceDurably(
        disk, file, "{\"version\":0," + trash + "\"brokerEpoch\":" + brokerEpoch + "}");
  }
}
