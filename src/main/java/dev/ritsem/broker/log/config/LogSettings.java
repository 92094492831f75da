package dev.ritsem.broker.log.config;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The node's settings for logs: directories, recovery, cleaning, and the defaults of topic settings
 * (see {@link TopicSettings}). Names, defaults and ranges are Kafka's.
 */
public final class LogSettings {
  private static final List<Setting<?>> DECLARED = new ArrayList<>();

  /** Stands for all directories in {@link #CORDONED_LOG_DIRS}. */
  public static final String ALL_CORDONED = "*";

  public static final Setting<List<String>> LOG_DIRS =
      Setting.ofList("log.dirs")
          .documentation(
              "Directories in which partition data is stored. If not set, log.dir is used.")
          .rule("at least one directory", dirs -> dirs.stream().anyMatch(dir -> !dir.isEmpty()))
          .addTo(DECLARED);

  public static final Setting<List<String>> LOG_DIR =
      Setting.ofList("log.dir", List.of("./data/single"))
          .documentation(
              "Directories in which partition data is stored if log.dirs is not set. They must"
                  + " not be inside another node's directory.")
          .rule("at least one directory", dirs -> dirs.stream().anyMatch(dir -> !dir.isEmpty()))
          .addTo(DECLARED);

  /** KIP-1066. */
  public static final Setting<List<String>> CORDONED_LOG_DIRS =
      Setting.ofList("cordoned.log.dirs", List.of())
          .dynamic()
          .documentation(
              "Directories in log.dirs that receive no new replicas, or * for all. A broker with"
                  + " all directories cordoned is not assigned new partitions. Set it per broker.")
          .addTo(DECLARED);

  public static final Setting<Integer> RECOVERY_THREADS_PER_DATA_DIR =
      Setting.ofInt("num.recovery.threads.per.data.dir", 2)
          .atLeast(1)
          .documentation(
              "Number of logs per directory that are recovered at the same time during start, and"
                  + " flushed during shutdown.")
          .addTo(DECLARED);

  public static final Setting<Long> STRAY_RETENTION_MS =
      Setting.ofLong("ritsem.stray.retention.ms", 604_800_000L)
          .dynamic()
          .atLeast(-1L)
          .documentation(
              "How long stray partitions (found on disk but not assigned to this node) are kept"
                  + " after they are set aside; -1 keeps them forever. Files written by Apache"
                  + " Kafka are never deleted.")
          .addTo(DECLARED);

  public static final Setting<Long> SCRUB_INTERVAL_MS =
      Setting.ofLong("ritsem.scrub.interval.ms", 86_400_000L)
          .dynamic()
          .atLeast(0L)
          .documentation(
              "Interval at which each local log is read and verified in the background; 0 turns the scrubber"
                  + " off. Damage is repaired from other replicas.")
          .addTo(DECLARED);

  public static final Setting<Long> SCRUB_BYTES_PER_SECOND =
      Setting.ofLong("ritsem.scrub.bytes.per.second", 10_485_760L)
          .dynamic()
          .atLeast(1L)
          .documentation(
              "Maximum rate at which the scrubber reads. If the node has more data than fits into an"
                  + " interval, each pass takes longer.")
          .addTo(DECLARED);

  public static final Setting<Long> RETENTION_CHECK_INTERVAL_MS =
      Setting.ofLong("log.retention.check.interval.ms", 300_000L)
          .atLeast(1L)
          .documentation("How often to check for expired segments.")
          .addTo(DECLARED);

  public static final Setting<Integer> FLUSH_OFFSET_CHECKPOINT_INTERVAL_MS =
      Setting.ofInt("log.flush.offset.checkpoint.interval.ms", 60_000)
          .atLeast(0)
          .documentation(
              "Interval at which the recovery points of the logs are written. After a crash a log"
                  + " is scanned from its recovery point on.")
          .addTo(DECLARED);

  public static final Setting<Integer> FLUSH_START_OFFSET_CHECKPOINT_INTERVAL_MS =
      Setting.ofInt("log.flush.start.offset.checkpoint.interval.ms", 60_000)
          .atLeast(0)
          .documentation("Interval at which the log start offsets are written.")
          .addTo(DECLARED);

  public static final Setting<Long> FLUSH_SCHEDULER_INTERVAL_MS =
      Setting.ofLong("log.flush.scheduler.interval.ms", Long.MAX_VALUE)
          .documentation("How often to check whether a log is due to be flushed.")
          .addTo(DECLARED);

  public static final Setting<Integer> PRODUCER_ID_EXPIRATION_MS =
      Setting.ofInt("producer.id.expiration.ms", 86_400_000)
          .dynamic()
          .atLeast(1)
          .documentation(
              "How long a partition keeps the state of an idle producer. Later retries are not"
                  + " recognised as duplicates.")
          .addTo(DECLARED);

  public static final Setting<Integer> PRODUCER_ID_EXPIRATION_CHECK_INTERVAL_MS =
      Setting.ofInt("producer.id.expiration.check.interval.ms", 600_000)
          .atLeast(1)
          .documentation("Interval at which the state of expired producers is removed.")
          .addTo(DECLARED);

  public static final Setting<Boolean> TRANSACTION_PARTITION_VERIFICATION_ENABLE =
      Setting.ofBoolean("transaction.partition.verification.enable", true)
          .dynamic()
          .documentation(
              "Whether a partition verifies a transaction with its coordinator before it stores"
                  + " the transaction's first record (KIP-890).")
          .addTo(DECLARED);

  static final Setting<Integer> SEGMENT_BYTES =
      Setting.ofInt("log.segment.bytes", 1 << 30)
          .dynamic()
          .atLeast(1 << 20)
          .documentation("Maximum size of a segment.")
          .addTo(DECLARED);

  static final Setting<Long> ROLL_MS =
      Setting.ofLong("log.roll.ms")
          .dynamic()
          .atLeast(1L)
          .documentation("Maximum age of the active segment. If not set, log.roll.hours is used.")
          .addTo(DECLARED);

  static final Setting<Integer> ROLL_HOURS =
      Setting.ofInt("log.roll.hours", 168)
          .atLeast(1)
          .documentation("Maximum age of the active segment.")
          .addTo(DECLARED);

  static final Setting<Long> ROLL_JITTER_MS =
      Setting.ofLong("log.roll.jitter.ms")
          .dynamic()
          .atLeast(0L)
          .documentation(
              "Maximum random jitter subtracted from the segment roll time, so that segments do"
                  + " not all roll at once. If not set, log.roll.jitter.hours is used.")
          .addTo(DECLARED);

  static final Setting<Integer> ROLL_JITTER_HOURS =
      Setting.ofInt("log.roll.jitter.hours", 0)
          .atLeast(0)
          .documentation("Maximum random jitter subtracted from the segment roll time.")
          .addTo(DECLARED);

  static final Setting<Long> RETENTION_MS =
      Setting.ofLong("log.retention.ms")
          .dynamic()
          .documentation(
              "How long closed segments are kept after their newest record; -1 forever. If not"
                  + " set, log.retention.minutes is used.")
          .rule("-1 or more than 0", value -> value != 0)
          .addTo(DECLARED);

  static final Setting<Integer> RETENTION_MINUTES =
      Setting.ofInt("log.retention.minutes")
          .documentation(
              "How long closed segments are kept after their newest record. If not set,"
                  + " log.retention.hours is used.")
          .rule("-1 or more than 0", value -> value != 0)
          .addTo(DECLARED);

  static final Setting<Integer> RETENTION_HOURS =
      Setting.ofInt("log.retention.hours", 168)
          .documentation("How long closed segments are kept after their newest record.")
          .rule("-1 or more than 0", value -> value != 0)
          .addTo(DECLARED);

  static final Setting<Long> RETENTION_BYTES =
      Setting.ofLong("log.retention.bytes", -1L)
          .dynamic()
          .documentation("Maximum size of a partition; -1 for no limit.")
          .addTo(DECLARED);

  static final Setting<List<String>> CLEANUP_POLICY =
      Setting.ofDistinctList("log.cleanup.policy", List.of("delete"))
          .dynamic()
          .oneOf("compact", "delete")
          .documentation(
              "The cleanup policy: delete removes old segments, compact keeps the latest record"
                  + " for each key.")
          .addTo(DECLARED);

  static final Setting<Integer> INDEX_SIZE_MAX_BYTES =
      Setting.ofInt("log.index.size.max.bytes", 10 << 20)
          .dynamic()
          .atLeast(4)
          .documentation("Maximum size of an index file. A segment rolls when its index is full.")
          .addTo(DECLARED);

  static final Setting<Integer> INDEX_INTERVAL_BYTES =
      Setting.ofInt("log.index.interval.bytes", 4096)
          .dynamic()
          .atLeast(0)
          .documentation("Bytes of records between two entries of an index. Capped at 64 KB.")
          .addTo(DECLARED);

  static final Setting<Long> FLUSH_INTERVAL_MESSAGES =
      Setting.ofLong("log.flush.interval.messages", Long.MAX_VALUE)
          .dynamic()
          .atLeast(1L)
          .unit("records")
          .documentation("Number of records after which a partition is flushed.")
          .addTo(DECLARED);

  public static final Setting<Boolean> FLUSH_BEFORE_ACK =
      Setting.ofBoolean("ritsem.flush.before.ack", false)
          .documentation(
              "Whether leaders and followers flush records to disk (fsync) before the records are"
                  + " considered replicated. Acknowledged records then survive a power failure of"
                  + " all nodes, at the cost of higher latency.")
          .addTo(DECLARED);

  static final Setting<Long> FLUSH_INTERVAL_MS =
      Setting.ofLong("log.flush.interval.ms")
          .dynamic()
          .documentation(
              "Maximum time until a record is flushed. If not set, log.flush.scheduler.interval.ms"
                  + " is used.")
          .addTo(DECLARED);

  public static final Setting<Long> SEGMENT_DELETE_DELAY_MS =
      Setting.ofLong("log.segment.delete.delay.ms", 60_000L)
          .dynamic()
          .atLeast(0L)
          .documentation("How long a deleted file remains on disk with the suffix .deleted.")
          .addTo(DECLARED);

  static final Setting<Boolean> PREALLOCATE =
      Setting.ofBoolean("log.preallocate", false)
          .documentation("Whether new segment files are preallocated.")
          .withoutEffect("segment files grow as they are written")
          .addTo(DECLARED);

  static final Setting<Integer> MESSAGE_MAX_BYTES =
      Setting.ofInt("message.max.bytes", 1_048_588)
          .dynamic()
          .atLeast(0)
          .documentation("Maximum size of a record batch, after compression.")
          .addTo(DECLARED);

  static final Setting<Integer> MAX_DECOMPRESSED_MESSAGE_BYTES =
      Setting.ofInt("max.decompressed.message.bytes", 2_147_483_639)
          .dynamic()
          .between(1, 2_147_483_639)
          .documentation(
              "Maximum decompressed size of a record in a compressed batch, checked on produce. A"
                  + " whole batch may decompress to 128 MB or its compressed size, whichever is"
                  + " larger.")
          .addTo(DECLARED);

  static final Setting<String> MESSAGE_TIMESTAMP_TYPE =
      Setting.ofString("log.message.timestamp.type", "CreateTime")
          .dynamic()
          .oneOf("CreateTime", "LogAppendTime")
          .documentation("Whether records keep the producer's timestamp or get the broker's.")
          .addTo(DECLARED);

  static final Setting<Long> MESSAGE_TIMESTAMP_BEFORE_MAX_MS =
      Setting.ofLong("log.message.timestamp.before.max.ms", Long.MAX_VALUE)
          .dynamic()
          .atLeast(0L)
          .documentation(
              "Maximum time by which a record's timestamp may precede the broker's clock.")
          .addTo(DECLARED);

  static final Setting<Long> MESSAGE_TIMESTAMP_AFTER_MAX_MS =
      Setting.ofLong("log.message.timestamp.after.max.ms", 3_600_000L)
          .dynamic()
          .atLeast(0L)
          .documentation(
              "Maximum time by which a record's timestamp may be ahead of the broker's clock.")
          .addTo(DECLARED);

  public static final Setting<Long> CLEANER_DELETE_RETENTION_MS =
      Setting.ofLong("log.cleaner.delete.retention.ms", 86_400_000L)
          .dynamic()
          .atLeast(0L)
          .documentation("How long tombstones remain readable in compacted topics.")
          .addTo(DECLARED);

  static final Setting<Long> CLEANER_MIN_COMPACTION_LAG_MS =
      Setting.ofLong("log.cleaner.min.compaction.lag.ms", 0L)
          .dynamic()
          .atLeast(0L)
          .documentation("Minimum age of a record before it is compacted.")
          .addTo(DECLARED);

  static final Setting<Long> CLEANER_MAX_COMPACTION_LAG_MS =
      Setting.ofLong("log.cleaner.max.compaction.lag.ms", Long.MAX_VALUE)
          .dynamic()
          .atLeast(1L)
          .documentation("Maximum age of a record until it is compacted.")
          .addTo(DECLARED);

  static final Setting<Double> CLEANER_MIN_CLEANABLE_RATIO =
      Setting.ofDouble("log.cleaner.min.cleanable.ratio", 0.5)
          .dynamic()
          .between(0.0, 1.0)
          .documentation(
              "Minimum ratio of uncompacted bytes for a log to be eligible for compaction.")
          .addTo(DECLARED);

  static final Setting<Long> LOCAL_RETENTION_MS =
      Setting.ofLong("log.local.retention.ms", -2L)
          .dynamic()
          .atLeast(-2L)
          .documentation(
              "How long tiered segments remain on local disks; -2 for the whole retention time.")
          .addTo(DECLARED);

  static final Setting<Long> LOCAL_RETENTION_BYTES =
      Setting.ofLong("log.local.retention.bytes", -2L)
          .dynamic()
          .atLeast(-2L)
          .documentation(
              "Maximum size of a tiered partition on local disks; -2 for the whole retention size.")
          .addTo(DECLARED);

  static final Setting<Long> REMOTE_COPY_LAG_MS =
      Setting.ofLong("log.remote.copy.lag.ms", 0L)
          .dynamic()
          .atLeast(-1L)
          .documentation(
              "Age at which a closed segment becomes eligible for upload to remote storage.")
          .addTo(DECLARED);

  static final Setting<Long> REMOTE_COPY_LAG_BYTES =
      Setting.ofLong("log.remote.copy.lag.bytes", -1L)
          .dynamic()
          .atLeast(-1L)
          .documentation(
              "Amount of newer data after which a closed segment becomes eligible for upload to"
                  + " remote storage.")
          .addTo(DECLARED);

  static final Setting<String> COMPRESSION_TYPE =
      Setting.ofString("compression.type", "producer")
          .dynamic()
          .oneOf("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer")
          .documentation(
              "Compression codec for stored batches. The value producer retains the codec that"
                  + " the producer used.")
          .addTo(DECLARED);

  static final Setting<Integer> COMPRESSION_GZIP_LEVEL =
      Setting.ofInt("compression.gzip.level", -1)
          .dynamic()
          .rule(
              "between 1 and 9 or equal to -1", level -> level == -1 || (level >= 1 && level <= 9))
          .documentation(
              "Compression level if compression.type is gzip. Produced batches with over 1 MB of records get the default level at most.")
          .addTo(DECLARED);

  static final Setting<Integer> COMPRESSION_LZ4_LEVEL =
      Setting.ofInt("compression.lz4.level", 9)
          .dynamic()
          .between(1, 17)
          .documentation(
              "Compression level if compression.type is lz4. Produced batches with over 1 MB of records get the default level at most.")
          .addTo(DECLARED);

  static final Setting<Integer> COMPRESSION_ZSTD_LEVEL =
      Setting.ofInt("compression.zstd.level", 3)
          .dynamic()
          .between(-131_072, 22)
          .documentation(
              "Compression level if compression.type is zstd. Produced batches with over 1 MB of records get the default level at most.")
          .addTo(DECLARED);

  public static final Setting<Integer> MIN_INSYNC_REPLICAS =
      Setting.ofInt("min.insync.replicas", 1)
          .dynamic()
          .atLeast(1)
          .unit("replicas")
          .documentation(
              "Minimum number of in-sync replicas for a write with acks=all, limited to the number"
                  + " of replicas.")
          .addTo(DECLARED);

  public static final Setting<Integer> MIN_INSYNC_RACKS =
      Setting.ofInt("ritsem.min.insync.racks", 1)
          .clusterWide()
          .atLeast(1)
          .unit("racks")
          .documentation(
              "Minimum number of racks that the in-sync replicas must span for a write with acks=all,"
                  + " limited to the number of replicas. With 2, acknowledged records survive the loss"
                  + " of a rack. Brokers without broker.rack do not count. Set it for a topic, or"
                  + " for the cluster with ritsem configs --broker-defaults. A node cannot have its own"
                  + " value.")
          .addTo(DECLARED);

  static final Setting<Boolean> UNCLEAN_LEADER_ELECTION_ENABLE =
      Setting.ofBoolean("unclean.leader.election.enable", false)
          .dynamic()
          .documentation(
              "Whether a replica that is not in sync can become leader. This loses acknowledged"
                  + " records.")
          .addTo(DECLARED);

  /**
   * The directories in force: {@code log.dirs}, or {@code log.dir} if that is not set.
   *
   * @throws SettingsException if {@link #CORDONED_LOG_DIRS} names another directory
   */
  public static List<Path> directories(Settings settings) {
    List<String> names =
        settings.optional(LOG_DIRS).orElseGet(() -> settings.get(LOG_DIR)).stream()
            .filter(name -> !name.isEmpty())
            .distinct()
            .toList();
    whyNotCordoned(settings.get(CORDONED_LOG_DIRS), names)
        .ifPresent(reason -> {
          throw new SettingsException(reason);
        });
    return names.stream().map(Path::of).toList();
  }

  /** Why a node with these directories cannot have these cordoned ones; empty if it can. */
  public static Optional<String> whyNotCordoned(List<String> cordoned, List<String> directories) {
    if (cordoned.contains(ALL_CORDONED)) {
      return cordoned.size() == 1
          ? Optional.empty()
          : Optional.of("When cordoned.log.dirs is set to *, it must not contain other values");
    }
    List<String> missing =
        cordoned.stream().filter(name -> !directories.contains(name)).distinct().toList();
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ("All entries in cordoned.log.dirs must be present in log.dirs or log.dir. Missing"
                    + " entries : %s")
                .formatted(String.join(", ", missing)));
  }

  /** Whether a directory of the node gets no new replicas. */
  public static boolean isCordoned(Settings settings, Path directory) {
    List<String> cordoned = settings.get(CORDONED_LOG_DIRS);
    return cordoned.contains(ALL_CORDONED)
        || cordoned.contains(directory.toString())
        || cordoned.contains(directory.toAbsolutePath().toString());
  }

  /** All settings of logs. */
  public static List<Setting<?>> all() {
    return List.copyOf(DECLARED);
  }

  private LogSettings() {}
}
