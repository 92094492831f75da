package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.directory.DiskReserve;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogIoException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures the free space of one log directory for its {@link DiskReserve}. Thread-safe. */
final class FreeSpaceWatch {
  private static final Logger logger = LoggerFactory.getLogger(FreeSpaceWatch.class);

  private final ReplicaDirectory directory;
  private final Disk disk;
  private final Supplier<Settings> settings;
  private final TrashSpace trash;

  /** A disk that hangs must not take one thread after the other. */
  private final AtomicBoolean isMeasuring = new AtomicBoolean();

  private volatile boolean wasFull;

  FreeSpaceWatch(
      ReplicaDirectory directory, Disk disk, Supplier<Settings> settings, TrashSpace trash) {
    this.trash = trash;
    this.directory = directory;
    this.disk = disk;
    this.settings = settings;
  }

  Path path() {
    return directory.path();
  }

  /** Whether the last measurement left no room for producers. */
  boolean isFull() {
    return wasFull && !directory.hasFailed();
  }

  void measureOn(Executor blockingIo) {
    if (!directory.hasFailed() && isMeasuring.compareAndSet(false, true)) {
      blockingIo.execute(this::measure);
    }
  }

  /** Blocks. */
  void measure() {
    try {
      if (measureMissingBytes() > 0) {
        trash.free(this::measureMissingBytes);
      }
    } catch (LogIoException e) {
      logger.debug("Cannot measure the free space of {}", path(), e);
    } finally {
      isMeasuring.set(false);
    }
  }

  private long measureMissingBytes() {
    try {
      directory.reserve().measured(disk.space(path()), settings.get());
    } catch (IOException e) {
      throw new LogIoException("measure", path(), e);
    }
    report(!directory.reserve().admits(DiskReserve.Writer.PRODUCER));
    return directory.reserve().missingBytes();
  }

  private void report(boolean isFull) {
    if (isFull && !wasFull) {
      logger.warn(
          "The disk of {} is full except for its reserve ({}): refusing new records until there"
              + " is space. Lower the retention of large topics, delete topics, or add space",
          path(),
          DiskReserve.RESERVE_BYTES.name());
    } else if (wasFull && !isFull) {
      logger.info("The disk of {} has space again: accepting records", path());
    }
    wasFull = isFull;
  }
}
