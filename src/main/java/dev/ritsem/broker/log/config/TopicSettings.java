package dev.ritsem.broker.log.config;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Setting;
import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.calls.LinkConfigs;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All settings that a topic can override, with the names, defaults and ranges of Kafka 4.4; those
 * that begin with {@code ritsem.} are additions. Validation is exactly as strict, because a topic
 * must be valid in both systems.
 */
public final class TopicSettings {
  /** The value of the two limits for local segments that stands for that of all segments. */
  static final long LIKE_TOTAL_RETENTION = -2L;

  public static final TopicSetting<Integer> SEGMENT_BYTES =
      TopicSetting.like(LogSettings.SEGMENT_BYTES, "segment.bytes");

  public static final TopicSetting<Long> SEGMENT_MS =
      TopicSetting.of(Setting.ofLong("segment.ms"), TimeUnit.DAYS.toMillis(7))
          .atLeast(1L)
          .synonym(LogSettings.ROLL_MS)
          .synonym(LogSettings.ROLL_HOURS, hours -> TimeUnit.HOURS.toMillis(hours))
          .documentation("Maximum age of the active segment.")
          .build();

  public static final TopicSetting<Long> SEGMENT_JITTER_MS =
      TopicSetting.of(Setting.ofLong("segment.jitter.ms"), 0L)
          .atLeast(0L)
          .synonym(LogSettings.ROLL_JITTER_MS)
          .synonym(LogSettings.ROLL_JITTER_HOURS, hours -> TimeUnit.HOURS.toMillis(hours))
          .documentation(
              "Maximum random jitter subtracted from segment.ms, so that segments do not all roll"
                  + " at once.")
          .build();

  public static final TopicSetting<Integer> SEGMENT_INDEX_BYTES =
      TopicSetting.like(LogSettings.INDEX_SIZE_MAX_BYTES, "segment.index.bytes");

  public static final TopicSetting<Long> FLUSH_MESSAGES =
      TopicSetting.like(LogSettings.FLUSH_INTERVAL_MESSAGES, "flush.messages");

  public static final TopicSetting<Long> FLUSH_MS =
      TopicSetting.of(Setting.ofLong("flush.ms"), Long.MAX_VALUE)
          .atLeast(0L)
          .synonym(LogSettings.FLUSH_INTERVAL_MS)
          .synonym(LogSettings.FLUSH_SCHEDULER_INTERVAL_MS)
          .documentation("Maximum time until a record is flushed.")
          .build();

  public static final TopicSetting<Long> RETENTION_BYTES =
      TopicSetting.like(LogSettings.RETENTION_BYTES, "retention.bytes");

  public static final TopicSetting<Long> RETENTION_MS =
      TopicSetting.of(Setting.ofLong("retention.ms"), TimeUnit.DAYS.toMillis(7))
          .atLeast(-1L)
          .synonym(LogSettings.RETENTION_MS, TopicSettings::noLimitIfNegative)
          .synonym(
              LogSettings.RETENTION_MINUTES,
              minutes -> noLimitIfNegative(TimeUnit.MINUTES.toMillis(minutes)))
          .synonym(
              LogSettings.RETENTION_HOURS,
              hours -> noLimitIfNegative(TimeUnit.HOURS.toMillis(hours)))
          .documentation("How long closed segments are kept after their newest record; -1 forever.")
          .build();

  public static final TopicSetting<Boolean> REMOTE_STORAGE_ENABLE =
      TopicSetting.of(Setting.ofBoolean("remote.storage.enable"), false)
          .documentation("Whether closed segments are uploaded to remote storage.")
          .build();

  public static final TopicSetting<Long> LOCAL_RETENTION_MS =
      TopicSetting.like(LogSettings.LOCAL_RETENTION_MS, "local.retention.ms");

  public static final TopicSetting<Long> LOCAL_RETENTION_BYTES =
      TopicSetting.like(LogSettings.LOCAL_RETENTION_BYTES, "local.retention.bytes");

  public static final TopicSetting<Long> REMOTE_COPY_LAG_MS =
      TopicSetting.like(LogSettings.REMOTE_COPY_LAG_MS, "remote.copy.lag.ms");

  public static final TopicSetting<Long> REMOTE_COPY_LAG_BYTES =
      TopicSetting.like(LogSettings.REMOTE_COPY_LAG_BYTES, "remote.copy.lag.bytes");

  public static final TopicSetting<Boolean> REMOTE_LOG_COPY_DISABLE =
      TopicSetting.of(Setting.ofBoolean("remote.log.copy.disable"), false)
          .documentation("Whether tiered data becomes read-only.")
          .build();

  public static final TopicSetting<Boolean> REMOTE_LOG_DELETE_ON_DISABLE =
      TopicSetting.of(Setting.ofBoolean("remote.log.delete.on.disable"), false)
          .documentation("Whether tiered data is deleted when tiering is switched off.")
          .build();

  public static final TopicSetting<Integer> MAX_MESSAGE_BYTES =
      TopicSetting.like(LogSettings.MESSAGE_MAX_BYTES, "max.message.bytes");

  public static final TopicSetting<Integer> MAX_DECOMPRESSED_MESSAGE_BYTES =
      TopicSetting.like(
          LogSettings.MAX_DECOMPRESSED_MESSAGE_BYTES, "max.decompressed.message.bytes");

  public static final TopicSetting<Integer> INDEX_INTERVAL_BYTES =
      TopicSetting.like(LogSettings.INDEX_INTERVAL_BYTES, "index.interval.bytes");

  public static final TopicSetting<Long> FILE_DELETE_DELAY_MS =
      TopicSetting.like(LogSettings.SEGMENT_DELETE_DELAY_MS, "file.delete.delay.ms");

  public static final TopicSetting<Long> DELETE_RETENTION_MS =
      TopicSetting.like(LogSettings.CLEANER_DELETE_RETENTION_MS, "delete.retention.ms");

  public static final TopicSetting<Long> MIN_COMPACTION_LAG_MS =
      TopicSetting.like(LogSettings.CLEANER_MIN_COMPACTION_LAG_MS, "min.compaction.lag.ms");

  public static final TopicSetting<Long> MAX_COMPACTION_LAG_MS =
      TopicSetting.like(LogSettings.CLEANER_MAX_COMPACTION_LAG_MS, "max.compaction.lag.ms");

  public static final TopicSetting<Double> MIN_CLEANABLE_DIRTY_RATIO =
      TopicSetting.like(LogSettings.CLEANER_MIN_CLEANABLE_RATIO, "min.cleanable.dirty.ratio");

  public static final TopicSetting<List<String>> CLEANUP_POLICY =
      TopicSetting.like(LogSettings.CLEANUP_POLICY, "cleanup.policy");

  public static final TopicSetting<Boolean> UNCLEAN_LEADER_ELECTION_ENABLE =
      TopicSetting.like(
          LogSettings.UNCLEAN_LEADER_ELECTION_ENABLE, "unclean.leader.election.enable");

  public static final TopicSetting<Integer> MIN_INSYNC_REPLICAS =
      TopicSetting.like(LogSettings.MIN_INSYNC_REPLICAS, "min.insync.replicas");

  public static final TopicSetting<String> COMPRESSION_TYPE =
      TopicSetting.like(LogSettings.COMPRESSION_TYPE, "compression.type");

  public static final TopicSetting<Integer> COMPRESSION_GZIP_LEVEL =
      TopicSetting.like(LogSettings.COMPRESSION_GZIP_LEVEL, "compression.gzip.level");

  public static final TopicSetting<Integer> COMPRESSION_LZ4_LEVEL =
      TopicSetting.like(LogSettings.COMPRESSION_LZ4_LEVEL, "compression.lz4.level");

  public static final TopicSetting<Integer> COMPRESSION_ZSTD_LEVEL =
      TopicSetting.like(LogSettings.COMPRESSION_ZSTD_LEVEL, "compression.zstd.level");

  public static final TopicSetting<Boolean> PREALLOCATE =
      TopicSetting.of(Setting.ofBoolean("preallocate"), false)
          .synonym(LogSettings.PREALLOCATE)
          .documentation(
              "Accepted for compatibility; segment files always grow as they are written.")
          .build();

  public static final TopicSetting<String> MESSAGE_TIMESTAMP_TYPE =
      TopicSetting.like(LogSettings.MESSAGE_TIMESTAMP_TYPE, "message.timestamp.type");

  public static final TopicSetting<Long> MESSAGE_TIMESTAMP_BEFORE_MAX_MS =
      TopicSetting.like(
          LogSettings.MESSAGE_TIMESTAMP_BEFORE_MAX_MS, "message.timestamp.before.max.ms");

  public static final TopicSetting<Long> MESSAGE_TIMESTAMP_AFTER_MAX_MS =
      TopicSetting.like(
          LogSettings.MESSAGE_TIMESTAMP_AFTER_MAX_MS, "message.timestamp.after.max.ms");

  public static final TopicSetting<List<String>> LEADER_REPLICATION_THROTTLED_REPLICAS =
      throttledReplicas("leader.replication.throttled.replicas", "leaders");

  public static final TopicSetting<List<String>> FOLLOWER_REPLICATION_THROTTLED_REPLICAS =
      throttledReplicas("follower.replication.throttled.replicas", "followers");

  public static final TopicSetting<Boolean> DEAD_LETTERS =
      TopicSetting.of(Setting.ofBoolean("errors.deadletterqueue.group.enable"), false)
          .documentation("Whether share groups may use this topic as a dead-letter topic.")
          .build();

  /** A setting of Ritsem only. */
  public static final TopicSetting<Boolean> DELAYED_DELIVERY =
      TopicSetting.of(Setting.ofBoolean("ritsem.delayed.delivery.enable"), false)
          .documentation(
              "Whether delayed delivery is enabled: records in the companion topic with the"
                  + " suffix .delayed are appended to this topic when they are due. Only Ritsem"
                  + " has this setting.")
          .build();

  /** A setting of Ritsem only. */
  public static final TopicSetting<Boolean> DELETION_PROTECTION =
      TopicSetting.of(Setting.ofBoolean("ritsem.deletion.protection.enable"), false)
          .documentation(
              "Whether requests to delete the topic are refused. Its records can still be deleted."
                  + " Only Ritsem has this setting.")
          .build();

  /** A setting of Ritsem only. */
  public static final TopicSetting<Long> RECORD_TTL_MS =
      TopicSetting.of(Setting.ofLong("ritsem.record.ttl.ms"), -1L)
          .atLeast(-1L)
          .unit("ms")
          .documentation(
              "Time to live of a record, measured from its timestamp; -1 for no limit. Expired"
                  + " records are not delivered to consumers. The ritsem.expire.at header can set"
                  + " an earlier expiry. Only Ritsem has this setting.")
          .build();

  /** A setting of Ritsem only. */
  public static final TopicSetting<Boolean> KEY_INDEX =
      TopicSetting.of(Setting.ofBoolean(KeySequences.TOPIC_CONFIG), false)
          .documentation(
              "Whether records are appended conditionally and can be read by key. Every record then"
                  + " needs the ritsem.expected.sequence header and is kept until it is erased. It can only"
                  + " be set when the topic is created. Only Ritsem has this setting.")
          .build();

  /** A setting of Ritsem only. */
  public static final TopicSetting<Long> ERASURE_LAG_MS =
      TopicSetting.of(Setting.ofLong(KeySequences.ERASURE_CONFIG), -1L)
          .atLeast(-1L)
          .documentation(
              "For a topic with a key index: the time within which the removal of erased records"
                  + " begins, or -1 if records cannot be erased. They stay for at least half of it."
                  + " Whether it is -1 cannot be changed. Only Ritsem has this setting.")
          .build();

  /** A setting of Ritsem only. */
  public static final TopicSetting<Boolean> FLUSH_BEFORE_ACK =
      TopicSetting.like(LogSettings.FLUSH_BEFORE_ACK, LogSettings.FLUSH_BEFORE_ACK.name());

  /** A setting of Ritsem only. */
  public static final TopicSetting<Integer> MIN_INSYNC_RACKS =
      TopicSetting.like(LogSettings.MIN_INSYNC_RACKS, LogSettings.MIN_INSYNC_RACKS.name());

  /** A setting of Ritsem only. */
  public static final TopicSetting<String> MIRROR_LINK =
      TopicSetting.of(Setting.ofString(LinkConfigs.LINK), "")
          .documentation(
              "The link that copies this topic from another cluster. Clients cannot write to such a topic, and cannot change this setting. Only Ritsem has it.")
          .build();

  /** A setting of Ritsem only. */
  public static final TopicSetting<String> COPIED_FROM =
      TopicSetting.of(Setting.ofString(LinkConfigs.COPIED_FROM), "")
          .documentation(
              "The IDs of the clusters and topics from which links have copied this topic. Clients cannot change this setting. Only Ritsem has it.")
          .build();

  /** A setting of Ritsem only. */
  public static final TopicSetting<String> FENCED =
      TopicSetting.of(Setting.ofString(LinkConfigs.FENCED), "")
          .documentation(
              "The ID of the cluster and the name of the link that have taken over this topic, which then refuses records and group offsets. 'ritsem link switch' sets it at the source, and 'ritsem link reverse' removes it. Only Ritsem has this setting.")
          .build();

  /** A setting of Ritsem only. */
  public static final TopicSetting<String> MANAGED_BY =
      TopicSetting.of(Setting.ofString("ritsem.managed.by"), "")
          .documentation(
              "The topic's owner, set by 'ritsem apply --owner'. Only this owner may change or"
                  + " delete the topic through declarative configuration. Only Ritsem has this"
                  + " setting.")
          .build();

  /** A setting of Ritsem only. */
  public static final TopicSetting<String> KEY_SCHEMA_VALIDATION = schemaValidation("key");

  /** A setting of Ritsem only. */
  public static final TopicSetting<String> VALUE_SCHEMA_VALIDATION = schemaValidation("value");

  /** A setting of Confluent's brokers. */
  static final TopicSetting<Boolean> CONFLUENT_KEY_SCHEMA_VALIDATION =
      confluentSchemaValidation("key");

  /** A setting of Confluent's brokers. */
  static final TopicSetting<Boolean> CONFLUENT_VALUE_SCHEMA_VALIDATION =
      confluentSchemaValidation("value");

  /** A setting of Confluent's brokers. */
  static final TopicSetting<String> KEY_SUBJECT_NAME_STRATEGY = subjectNameStrategy("key");

  /** A setting of Confluent's brokers. */
  static final TopicSetting<String> VALUE_SUBJECT_NAME_STRATEGY = subjectNameStrategy("value");

  /**
   * The size limit of segments without its lower bound, for tests of clients that want many
   * segments; Kafka keeps it out of descriptions.
   */
  public static final TopicSetting<Integer> INTERNAL_SEGMENT_BYTES =
      TopicSetting.of(Setting.ofInt("internal.segment.bytes"), -1)
          .documentation("Overrides segment.bytes, for tests only.")
          .build();

  private static final List<TopicSetting<?>> ALL =
      List.of(
          CLEANUP_POLICY,
          COMPRESSION_GZIP_LEVEL,
          COMPRESSION_LZ4_LEVEL,
          COMPRESSION_TYPE,
          COMPRESSION_ZSTD_LEVEL,
          CONFLUENT_KEY_SCHEMA_VALIDATION,
          KEY_SUBJECT_NAME_STRATEGY,
          CONFLUENT_VALUE_SCHEMA_VALIDATION,
          VALUE_SUBJECT_NAME_STRATEGY,
          DELETE_RETENTION_MS,
          DEAD_LETTERS,
          FILE_DELETE_DELAY_MS,
          FLUSH_MESSAGES,
          FLUSH_MS,
          FOLLOWER_REPLICATION_THROTTLED_REPLICAS,
          INDEX_INTERVAL_BYTES,
          LEADER_REPLICATION_THROTTLED_REPLICAS,
          LOCAL_RETENTION_BYTES,
          LOCAL_RETENTION_MS,
          MAX_COMPACTION_LAG_MS,
          MAX_DECOMPRESSED_MESSAGE_BYTES,
          MAX_MESSAGE_BYTES,
          MESSAGE_TIMESTAMP_AFTER_MAX_MS,
          MESSAGE_TIMESTAMP_BEFORE_MAX_MS,
          MESSAGE_TIMESTAMP_TYPE,
          MIN_CLEANABLE_DIRTY_RATIO,
          MIN_COMPACTION_LAG_MS,
          MIN_INSYNC_REPLICAS,
          PREALLOCATE,
          REMOTE_COPY_LAG_BYTES,
          REMOTE_COPY_LAG_MS,
          REMOTE_LOG_COPY_DISABLE,
          REMOTE_LOG_DELETE_ON_DISABLE,
          REMOTE_STORAGE_ENABLE,
          RETENTION_BYTES,
          RETENTION_MS,
          COPIED_FROM,
          DELAYED_DELIVERY,
          DELETION_PROTECTION,
          ERASURE_LAG_MS,
          FENCED,
          FLUSH_BEFORE_ACK,
          KEY_INDEX,
          KEY_SCHEMA_VALIDATION,
          MANAGED_BY,
          MIN_INSYNC_RACKS,
          MIRROR_LINK,
          RECORD_TTL_MS,
          VALUE_SCHEMA_VALIDATION,
          SEGMENT_BYTES,
          SEGMENT_INDEX_BYTES,
          SEGMENT_JITTER_MS,
          SEGMENT_MS,
          UNCLEAN_LEADER_ELECTION_ENABLE);

  private static final Map<String, TopicSetting<?>> BY_NAME = byName();

  /** All documented settings, by name. */
  public static List<TopicSetting<?>> all() {
    return ALL;
  }

  /** The setting with a name, also an undocumented one; null if there is none. */
  public static @Nullable TopicSetting<?> find(String name) {
    return BY_NAME.get(name);
  }

  /**
   * Validates the settings of a topic in combination.
   *
   * @param topic the topic's own settings after the change
   * @throws WireException INVALID_CONFIG with Kafka's message
   */
  public static void validate(Map<String, String> topic) {
    for (String name : topic.keySet()) {
      if (!BY_NAME.containsKey(name)) {
        throw new WireException(ErrorCode.INVALID_CONFIG, "Unknown topic config name: " + name);
      }
    }
    topic.forEach((name, text) -> setting(name).read(text));
    long minLagMs = own(MIN_COMPACTION_LAG_MS, topic);
    long maxLagMs = own(MAX_COMPACTION_LAG_MS, topic);
    if (minLagMs > maxLagMs) {
      throw new WireException(
          ErrorCode.INVALID_CONFIG,
          "conflict topic config setting min.compaction.lag.ms (%s) > max.compaction.lag.ms (%s)"
              .formatted(minLagMs, maxLagMs));
    }
  }

  /** Whether Apache Kafka knows the setting, too. */
  public static boolean isKafkas(String name) {
    return !name.startsWith("ritsem.") && !name.startsWith("confluent.");
  }

  private static TopicSetting<String> schemaValidation(String part) {
    return TopicSetting.of(Setting.ofString("ritsem.%s.schema.validation".formatted(part)), "none")
        .oneOf("none", "id", "full")
        .documentation(
            "Broker-side schema validation. id: reject records whose %s does not reference a schema registered for this topic; full: also reject records whose %s does not match that schema. Only Ritsem has this setting."
                .formatted(part, part))
        .build();
  }

  private static TopicSetting<Boolean> confluentSchemaValidation(String part) {
    return TopicSetting.of(
            Setting.ofBoolean("confluent.%s.schema.validation".formatted(part)), false)
        .documentation(
            "Confluent's name for ritsem.%s.schema.validation=id; the stricter of the two applies."
                .formatted(part))
        .build();
  }

  private static TopicSetting<String> subjectNameStrategy(String part) {
    return TopicSetting.of(
            Setting.ofString("confluent.%s.subject.name.strategy".formatted(part)),
            SchemaValidation.Subjects.TOPIC.className())
        .oneOf(
            Stream.of(SchemaValidation.Subjects.values())
                .map(SchemaValidation.Subjects::className)
                .toArray(String[]::new))
        .documentation(
            "The subject name strategy used to look up %s schemas. It must match the serializers of the topic's clients."
                .formatted(part))
        .build();
  }

  /** The value in a topic's own configs, or else the default. Ignores the node's settings. */
  public static <T> T own(TopicSetting<T> setting, Map<String, String> topic) {
    String text = topic.get(setting.name());
    return text == null ? setting.defaultValue() : setting.read(text);
  }

  private static TopicSetting<?> setting(String name) {
    TopicSetting<?> setting = BY_NAME.get(name);
    if (setting == null) {
      throw new IllegalArgumentException("unknown topic config " + name);
    }
    return setting;
  }

  private static Map<String, TopicSetting<?>> byName() {
    Map<String, TopicSetting<?>> settings = new LinkedHashMap<>();
    ALL.forEach(setting -> settings.put(setting.name(), setting));
    settings.put(INTERNAL_SEGMENT_BYTES.name(), INTERNAL_SEGMENT_BYTES);
    return Map.copyOf(settings);
  }

  private static long noLimitIfNegative(long limit) {
    return limit < 0 ? -1 : limit;
  }

  private static TopicSetting<List<String>> throttledReplicas(String name, String whose) {
    Pattern replica = Pattern.compile("\\d+:\\d+");
    return TopicSetting.of(Setting.ofList(name), List.of())
        .check(
            members ->
                members.equals(List.of("*"))
                    || members.stream().allMatch(member -> replica.matcher(member).matches()),
            name
                + " must be the literal '*' or a list of replicas in the following format:"
                + " [partitionId]:[brokerId],[partitionId]:[brokerId],...")
        .documentation(
            "Replicas whose replication is throttled on the " + whose + ", or * for all.")
        .build();
  }

  private TopicSettings() {}
}
