package dev.ritsem.broker.replication.journal;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.Removal;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the damaged files of the journal and the snapshot store aside, and reports their repairs to
 * the log and to a listener. Thread-safe.
 */
public final class JournalRepairs {
  private static final Logger logger = LoggerFactory.getLogger(JournalRepairs.class);
  private static final String DAMAGED_SUFFIX = ".damaged";

  private volatile Runnable listener = () -> {};

  /** Sets who is told about each repair, on any thread. It must not block. */
  public void reportTo(Runnable repaired) {
    listener = repaired;
  }

  /** A replica has journaled a new manifest in place of a lost one. */
  public void manifestRebuilt(TopicPartition partition) {
    logger.info("{}: verified the log and rebuilt its manifest in the replica journal", partition);
    listener.run();
  }

  void checkpointRebuilt(Path file) {
    logger.warn("{} of the replica journal was damaged or missing; rebuilt it", file);
    listener.run();
  }

  void missing(Path file) {
    logger.error(
        "{} of the replica journal is missing. Replicas that need it will rebuild their state from their logs. Check the disk",
        file);
    listener.run();
  }

  /** Gives a file a name under which it is neither read nor deleted. Durable on return. */
  void setAside(Disk disk, Path file) throws IOException {
    Path aside = file.resolveSibling(file.getFileName() + DAMAGED_SUFFIX);
    for (int number = 2; disk.exists(aside); number++) {
      aside = file.resolveSibling(file.getFileName() + "." + number + DAMAGED_SUFFIX);
    }
    Removal.setAside(disk, file, aside);
    logger.error(
        "{} of the replica journal is damaged; set aside as {}. Replicas that have lost entries will rebuild their state from their logs. Check the disk",
        file,
        aside.getFileName());
    listener.run();
  }
}
