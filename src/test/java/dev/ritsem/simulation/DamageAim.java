package dev.ritsem.simulation;

import dev.ritsem.broker.log.disk.LogFileNames;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/**
 * The files that the damage of one run prefers, and when it happens.
 *
 * @param percent the share of the faults that hit these files. The rest hit a file of any kind
 * @param percentNewest the share of the faults that go straight to the newest file of a kind
 */
record DamageAim(Target target, int percent, int percentNewest, Moment moment) {
  private static final int PERCENT_NEWEST = 33;

  private static final DamageAim MOSTLY_SEGMENTS = new DamageAim(Target.SEGMENTS, 90);

  private static final List<DamageAim> USUAL =
      List.of(
          MOSTLY_SEGMENTS,
          MOSTLY_SEGMENTS,
          new DamageAim(Target.SEGMENTS, 50),
          new DamageAim(Target.SEGMENTS, 50),
          new DamageAim(Target.SEGMENTS, 10),
          new DamageAim(Target.INDEXES_AND_SNAPSHOTS, 60),
          new DamageAim(Target.JOURNAL, 40),
          new DamageAim(Target.METADATA, 60));

  enum Moment {
    ANY,
    /** No restart verifies the files. */
    WHILE_RUNNING,
    /** Just before the clients' next burst, when the replicas have had time to become idle. */
    WHILE_IDLE,
    /** All brokers of a healthy cluster are killed first. */
    AFTER_CRASH_OF_ALL,
    /** After a long time in which only backups were taken. */
    LATE
  }

  enum Target {
    SEGMENTS,
    CLIENT_SEGMENTS,
    INTERNAL_SEGMENTS,
    INDEXES_AND_SNAPSHOTS,
    TRANSACTION_INDEXES,
    JOURNAL,
    METADATA;

    boolean includes(Path file) {
      String name = file.toString();
      return switch (this) {
        case SEGMENTS -> SegmentScanner.isSegment(file);
        case CLIENT_SEGMENTS -> SegmentScanner.isSegment(file) && !name.contains("/__");
        case INTERNAL_SEGMENTS -> SegmentScanner.isSegment(file) && name.contains("/__");
        case INDEXES_AND_SNAPSHOTS ->
            name.endsWith("index") || name.endsWith(LogFileNames.PRODUCER_SNAPSHOT);
        case TRANSACTION_INDEXES -> name.endsWith(LogFileNames.TRANSACTION_INDEX);
        case JOURNAL -> file.startsWith(BrokerProcess.JOURNAL);
        case METADATA -> file.startsWith(BrokerProcess.METADATA);
      };
    }
  }

  DamageAim(Target target, int percent) {
    this(target, percent, PERCENT_NEWEST, Moment.ANY);
  }

  static DamageAim draw(Random random) {
    return USUAL.get(random.nextInt(USUAL.size()));
  }
}
