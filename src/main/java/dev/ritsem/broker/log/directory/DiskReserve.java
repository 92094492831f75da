package dev.ritsem.broker.log.directory;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.disk.Disk;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The space that a log directory keeps free, so that a node can always start, serve reads and
 * delete old records. Writers are refused one after the other as it shrinks: see {@link Writer}.
 * Between two measurements it counts what was appended. Thread-safe.
 */
public final class DiskReserve {
  /** How often the free space is measured. */
  public static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Room for the compaction of a segment of the default size, and as much again. */
  private static final long DEFAULT_BYTES_MAX = 2L << 30;

  private static final int DEFAULT_PART_OF_DISK = 10;

  public static final Setting<Long> RESERVE_BYTES =
      Setting.ofLong("ritsem.log.reserve.bytes", -1L)
          .atLeast(-1L)
          .documentation(
              "Free space below which a log directory refuses the records of producers. Reads,"
                  + " retention, compaction, deletion, offset commits and metadata keep working, and"
                  + " writes resume by themselves. -1: a tenth of the file system, and at most 2 GiB.")
          .build();

  /** Who writes, and how many quarters of the reserve it must leave. */
  public enum Writer {
    PRODUCER(4),
    /** They finish what producers have begun. */
    FOLLOWER(3),
    /** It may be all that can free space, so followers must not take its room. */
    COMPACTION(2),
    /** Coordinators, without which consumers cannot move on. The rest is for the metadata. */
    COORDINATOR(1);

    private final int quarters;

    Writer(int quarters) {
      this.quarters = quarters;
    }
  }

  private final AtomicLong freeBytes = new AtomicLong(Long.MAX_VALUE);
  private volatile long quarterBytes;
  private volatile long nearlyFullBytes;

  /** Sets the result of a measurement. */
  public void measured(Disk.Space space, Settings settings) {
    long configured = settings.get(RESERVE_BYTES);
    long usual = Math.min(DEFAULT_BYTES_MAX, space.totalBytes() / DEFAULT_PART_OF_DISK);
    long reserve = configured >= 0 ? configured : usual;
    nearlyFullBytes = Math.min(reserve, Long.MAX_VALUE - usual) + usual;
    quarterBytes = reserve / Writer.PRODUCER.quarters;
    // Some file systems report no size.
    freeBytes.set(space.totalBytes() > 0 ? space.usableBytes() : Long.MAX_VALUE);
  }

  /**
   * How much must be freed so that the disk is not nearly full: producers should have a default
   * reserve left before they are refused. Not positive if there is enough.
   */
  public long missingBytes() {
    return nearlyFullBytes - freeBytes.get();
  }

  /** Whether a writer may write at all. */
  public boolean admits(Writer writer) {
    return quarterBytes == 0 || freeBytes.get() >= writer.quarters * quarterBytes;
  }

  /** Counts a write if the writer may make it. */
  public boolean take(Writer writer, long bytes) {
    boolean isAdmitted = admits(writer);
    if (isAdmitted) {
      freeBytes.addAndGet(-bytes);
    }
    return isAdmitted;
  }
}
