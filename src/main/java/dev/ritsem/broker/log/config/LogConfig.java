package dev.ritsem.broker.log.config;

import dev.ritsem.base.config.Settings;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.CompressionLevels;
import dev.ritsem.wire.record.TimestampType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings in force for one topic's logs: the topic's own, else the node's, else the defaults.
 * Immutable; a change of the topic's settings makes a new one. {@link TopicSettings} documents the
 * values.
 */
public final class LogConfig {
  /** Idle producers are removed earlier if there are many; their clients gave up long before. */
  public static final long EARLY_EXPIRATION_MS = 3_600_000;

  /** No log needs these, and they can be large: parsed, the lists take ten times their text. */
  private static final Set<TopicSetting<?>> LEFT_OUT =
      Set.of(
          TopicSettings.LEADER_REPLICATION_THROTTLED_REPLICAS,
          TopicSettings.FOLLOWER_REPLICATION_THROTTLED_REPLICAS,
          TopicSettings.COPIED_FROM,
          TopicSettings.MANAGED_BY);

  /** A fetch reads the headers between two entries of an index on an event loop. */
  private static final int INDEX_INTERVAL_BYTES_MAX = 64 << 10;

  private static final LogConfig DEFAULTS = of(Map.of(), Settings.defaults());

  private final Map<TopicSetting<?>, Object> values;
  private final long producerIdExpirationMs;
  private final long earlyExpirationMs;
  private final boolean verifiesTransactions;
  private final int tieredEpoch;

  // Needed for each append, so cached.
  private final int segmentBytes;
  private final long segmentMs;
  private final int indexIntervalBytes;
  private final int segmentIndexBytes;
  private final long flushMessages;
  private final long flushMs;
  private final boolean logAppendTime;
  private final int maxMessageBytes;
  private final int minInsyncReplicas;
  private final long recordTtlMs;
  private final boolean tiered;
  private final BatchRules batchRules;
  private final @Nullable SchemaValidation schemaValidation;

  private LogConfig(
      Map<TopicSetting<?>, Object> values,
      long producerIdExpirationMs,
      long earlyExpirationMs,
      boolean verifiesTransactions,
      int tieredEpoch) {
    this.values = values;
    this.tieredEpoch = tieredEpoch;
    this.producerIdExpirationMs = producerIdExpirationMs;
    this.earlyExpirationMs = earlyExpirationMs;
    this.verifiesTransactions = verifiesTransactions;
    int internalSegmentBytes = value(TopicSettings.INTERNAL_SEGMENT_BYTES);
    this.segmentBytes =
        internalSegmentBytes > 0 ? internalSegmentBytes : value(TopicSettings.SEGMENT_BYTES);
    this.segmentMs = value(TopicSettings.SEGMENT_MS);
    this.indexIntervalBytes = value(TopicSettings.INDEX_INTERVAL_BYTES);
    this.segmentIndexBytes = value(TopicSettings.SEGMENT_INDEX_BYTES);
    this.flushMessages =
        value(TopicSettings.FLUSH_BEFORE_ACK) ? 1 : value(TopicSettings.FLUSH_MESSAGES);
    this.flushMs = value(TopicSettings.FLUSH_MS);
    this.logAppendTime = value(TopicSettings.MESSAGE_TIMESTAMP_TYPE).equals("LogAppendTime");
    this.maxMessageBytes = value(TopicSettings.MAX_MESSAGE_BYTES);
    this.minInsyncReplicas = value(TopicSettings.MIN_INSYNC_REPLICAS);
    this.recordTtlMs = value(TopicSettings.RECORD_TTL_MS);
    this.tiered = value(TopicSettings.REMOTE_STORAGE_ENABLE);
    this.batchRules = makeBatchRules();
    this.schemaValidation = SchemaValidation.of(this::value);
  }

  /** Kafka's defaults. */
  public static LogConfig defaults() {
    return DEFAULTS;
  }

  /**
   * The settings in force for a topic on this node.
   *
   * @param topic the topic's own settings, checked when they were accepted
   * @param broker the node's settings
   * @throws dev.ritsem.base.WireException INVALID_CONFIG if a value of the topic cannot be used
   */
  public static LogConfig of(Map<String, String> topic, Settings broker) {
    Map<TopicSetting<?>, Object> values = new HashMap<>();
    for (TopicSetting<?> setting : TopicSettings.all()) {
      if (!LEFT_OUT.contains(setting)) {
        values.put(setting, setting.inForce(topic, broker));
      }
    }
    values.put(
        TopicSettings.CLEANUP_POLICY,
        TopicSettings.CLEANUP_POLICY.inForce(topic, broker).stream().distinct().toList());
    values.put(
        TopicSettings.INDEX_INTERVAL_BYTES,
        Math.min(
            INDEX_INTERVAL_BYTES_MAX, TopicSettings.INDEX_INTERVAL_BYTES.inForce(topic, broker)));
    TopicSetting<Integer> internal = TopicSettings.INTERNAL_SEGMENT_BYTES;
    values.put(internal, internal.inForce(topic, broker));
    return new LogConfig(
        values,
        broker.get(LogSettings.PRODUCER_ID_EXPIRATION_MS),
        EARLY_EXPIRATION_MS,
        broker.get(LogSettings.TRANSACTION_PARTITION_VERIFICATION_ENABLE),
        0);
  }

  /**
   * Copies the settings with another value, without validation: tests may go below Kafka's bounds.
   */
  public <T> LogConfig with(TopicSetting<T> setting, T value) {
    Map<TopicSetting<?>, Object> changed = new HashMap<>(values);
    changed.put(setting, value);
    return new LogConfig(
        changed, producerIdExpirationMs, earlyExpirationMs, verifiesTransactions, tieredEpoch);
  }

  /** Copies the settings with another producer expiration. */
  public LogConfig withProducerIdExpirationMs(long expirationMs) {
    return new LogConfig(
        values, expirationMs, earlyExpirationMs, verifiesTransactions, tieredEpoch);
  }

  /** Copies the settings with another {@link #earlyExpirationMs}. */
  public LogConfig withEarlyExpirationMs(long earlyMs) {
    return new LogConfig(
        values, producerIdExpirationMs, earlyMs, verifiesTransactions, tieredEpoch);
  }

  /** Copies the settings, with or without verification of transactions. */
  public LogConfig withTransactionVerification(boolean verifies) {
    return new LogConfig(values, producerIdExpirationMs, earlyExpirationMs, verifies, tieredEpoch);
  }

  /** Copies the settings for another {@link #tieredEpoch}. */
  public LogConfig withTieredEpoch(int epoch) {
    return new LogConfig(
        values, producerIdExpirationMs, earlyExpirationMs, verifiesTransactions, epoch);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LogConfig config
        && values.equals(config.values)
        && producerIdExpirationMs == config.producerIdExpirationMs
        && earlyExpirationMs == config.earlyExpirationMs
        && verifiesTransactions == config.verifiesTransactions
        && tieredEpoch == config.tieredEpoch;
  }

  @Override
  public int hashCode() {
    return Objects.hash(
        values, producerIdExpirationMs, earlyExpirationMs, verifiesTransactions, tieredEpoch);
  }

  /** The value in force of any topic setting. */
  // The map holds under each setting a value that this setting read.
  @SuppressWarnings("unchecked")
  public <T> T value(TopicSetting<T> setting) {
    Object value = values.get(setting);
    return value == null ? setting.defaultValue() : (T) value;
  }

  public int segmentBytes() {
    return segmentBytes;
  }

  /** The size of the largest batch that a leader accepts. */
  public int batchBytesMax() {
    return Math.min(maxMessageBytes, segmentBytes);
  }

  /** Maximum age of the active segment, whose records cannot be compacted. */
  public long maxSegmentMs() {
    return compacts() ? Math.min(segmentMs, maxCompactionLagMs()) : segmentMs;
  }

  public long segmentJitterMs() {
    return value(TopicSettings.SEGMENT_JITTER_MS);
  }

  public int segmentIndexBytes() {
    return segmentIndexBytes;
  }

  public int indexIntervalBytes() {
    return indexIntervalBytes;
  }

  public long flushMessages() {
    return flushMessages;
  }

  public long flushMs() {
    return flushMs;
  }

  /**
   * Whether a link copies the records from another cluster, which also decides when they expire.
   */
  public boolean isMirror() {
    return !value(TopicSettings.MIRROR_LINK).isEmpty();
  }

  /** Whether the topic takes no more records, because its service moves to a mirror. */
  public boolean isFenced() {
    return !value(TopicSettings.FENCED).isEmpty();
  }

  /** Whether old segments are deleted. */
  public boolean deletes() {
    return cleanupPolicy().contains("delete");
  }

  /** Whether records are removed from the middle of the log: replaced ones, or erased ones. */
  public boolean compacts() {
    return erases() || cleanupPolicy().contains("compact");
  }

  /** Whether a key's records can be erased. Compaction then removes no others. It never changes. */
  public boolean erases() {
    return value(TopicSettings.ERASURE_LAG_MS) >= 0;
  }

  public List<String> cleanupPolicy() {
    return value(TopicSettings.CLEANUP_POLICY);
  }

  /** Whether records are appended conditionally and can be read by key. It never changes. */
  public boolean hasKeyIndex() {
    return value(TopicSettings.KEY_INDEX);
  }

  /** Whether closed segments are copied to the remote storage. */
  public boolean isTiered() {
    return tiered;
  }

  /**
   * How often the topic's tiering was switched off. Remote records count only if they were copied
   * in this epoch.
   */
  public int tieredEpoch() {
    return tieredEpoch;
  }

  /** Whether the topic was tiered, and its remote records are deleted now. */
  public boolean deletesRemote() {
    return !tiered && value(TopicSettings.REMOTE_LOG_DELETE_ON_DISABLE);
  }

  /** Whether new segments stay local, while those in the remote storage can still be read. */
  public boolean isCopyDisabled() {
    return value(TopicSettings.REMOTE_LOG_COPY_DISABLE);
  }

  /** The limit for local segments in bytes; negative is without limit. */
  public long localRetentionBytes() {
    long own = value(TopicSettings.LOCAL_RETENTION_BYTES);
    return tiered && own != TopicSettings.LIKE_TOTAL_RETENTION ? own : retentionBytes();
  }

  /** The limit for local segments in milliseconds; negative is without limit. */
  public long localRetentionMs() {
    long own = value(TopicSettings.LOCAL_RETENTION_MS);
    return tiered && own != TopicSettings.LIKE_TOTAL_RETENTION ? own : retentionMs();
  }

  /**
   * The limit in bytes at which local segments are deleted: the local one only while they are
   * copied.
   */
  public long deletionBytes() {
    return isCopyDisabled() ? retentionBytes() : localRetentionBytes();
  }

  /** The same in milliseconds. */
  public long deletionMs() {
    return isCopyDisabled() ? retentionMs() : localRetentionMs();
  }

  /** In bytes; negative is without limit. */
  public long retentionBytes() {
    return isMirror() ? -1 : value(TopicSettings.RETENTION_BYTES);
  }

  /** In milliseconds; negative is without limit. */
  public long retentionMs() {
    return isMirror() ? -1 : value(TopicSettings.RETENTION_MS);
  }

  /** Minimum share of dirty bytes for compaction. */
  public double minCleanableDirtyRatio() {
    return value(TopicSettings.MIN_CLEANABLE_DIRTY_RATIO);
  }

  /** Minimum age of a record for compaction. */
  public long minCompactionLagMs() {
    return erases() ? halfErasureLagMs() : value(TopicSettings.MIN_COMPACTION_LAG_MS);
  }

  /** Maximum age of a record that is not compacted, independent of the share of dirty bytes. */
  public long maxCompactionLagMs() {
    return erases() ? halfErasureLagMs() : value(TopicSettings.MAX_COMPACTION_LAG_MS);
  }

  /** The time within which the removal of erased or replaced records begins; mostly unlimited. */
  public long removalLagMs() {
    return value(erases() ? TopicSettings.ERASURE_LAG_MS : TopicSettings.MAX_COMPACTION_LAG_MS);
  }

  /** A segment closes after one half, and then leaves the other half to its consumers. */
  private long halfErasureLagMs() {
    return value(TopicSettings.ERASURE_LAG_MS) / 2;
  }

  /** How long tombstones stay readable after the log was compacted. */
  public long deleteRetentionMs() {
    return value(TopicSettings.DELETE_RETENTION_MS);
  }

  public long fileDeleteDelayMs() {
    return value(TopicSettings.FILE_DELETE_DELAY_MS);
  }

  public int minInsyncReplicas() {
    return minInsyncReplicas;
  }

  /** How long records are delivered after their timestamp; negative if they do not expire. */
  public long recordTtlMs() {
    return recordTtlMs;
  }

  /** The name of a compression, {@code uncompressed} or {@code producer}. */
  public String compressionType() {
    return value(TopicSettings.COMPRESSION_TYPE);
  }

  /** The rules for batches of producers. */
  public BatchRules batchRules() {
    return batchRules;
  }

  /** The schemas that new records need; null if they need none. */
  public @Nullable SchemaValidation schemaValidation() {
    return schemaValidation;
  }

  private BatchRules makeBatchRules() {
    String codec = compressionType();
    return new BatchRules(
        maxMessageBytes,
        value(TopicSettings.MAX_DECOMPRESSED_MESSAGE_BYTES),
        Compression.ofName(codec.equals("uncompressed") ? Compression.NONE.wireName() : codec),
        new CompressionLevels(
            value(TopicSettings.COMPRESSION_GZIP_LEVEL),
            value(TopicSettings.COMPRESSION_LZ4_LEVEL),
            value(TopicSettings.COMPRESSION_ZSTD_LEVEL)),
        logAppendTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
        value(TopicSettings.MESSAGE_TIMESTAMP_BEFORE_MAX_MS),
        value(TopicSettings.MESSAGE_TIMESTAMP_AFTER_MAX_MS),
        compacts());
  }

  /** How long the state of an idle producer is kept. */
  public long producerIdExpirationMs() {
    return producerIdExpirationMs;
  }

  /**
   * How long ago, by the node's own clocks, a producer must have appended to expire early. No
   * setting changes it; a simulation does.
   */
  public long earlyExpirationMs() {
    return earlyExpirationMs;
  }

  /** Whether a transaction must be known to its coordinator before it may begin in a log. */
  public boolean verifiesTransactions() {
    return verifiesTransactions;
  }
}
