package dev.ritsem.broker.tier.config;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The node's settings for tiered storage. Names, defaults and ranges are Kafka's, except for {@link
 * #TIER}, which selects a built-in storage, and those of the scrubber.
 */
public final class TierSettings {
  private static final List<Setting<?>> DECLARED = new ArrayList<>();

  /** What the address of a bucket begins with. */
  public static final String S3_SCHEME = "s3://";

  private static final String NOT_EMPTY = "not empty";

  private static final String NO_SAMPLES = "transfers are paced individually, without sampling";

  public static final Setting<String> TIER =
      Setting.ofString("ritsem.tier", "")
          .rule(
              "s3://BUCKET/PREFIX or the path of a directory",
              tier -> !tier.contains("://") || tier.startsWith(S3_SCHEME))
          .documentation(
              "The remote storage location for topics with remote.storage.enable=true:"
                  + " s3://BUCKET/PREFIX, or the path of a directory that all nodes share."
                  + " Setting it implies remote.log.storage.system.enable=true.")
          .addTo(DECLARED);

  public static final Setting<Boolean> SYSTEM_ENABLE =
      Setting.ofBoolean("remote.log.storage.system.enable", false)
          .documentation("Whether tiered storage (KIP-405) is enabled on this node.")
          .addTo(DECLARED);

  public static final Setting<String> STORAGE_CLASS_NAME =
      Setting.ofString("remote.log.storage.manager.class.name")
          .rule(NOT_EMPTY, name -> !name.isEmpty())
          .documentation(
              "The class name of a Kafka RemoteStorageManager plugin to use instead of the"
                  + " built-in backends of ritsem.tier.")
          .addTo(DECLARED);

  public static final Setting<String> STORAGE_CLASS_PATH =
      Setting.ofString("remote.log.storage.manager.class.path")
          .documentation(
              "The Java class path of the RemoteStorageManager plugin and its libraries. It takes"
                  + " precedence over the node's class path. DIRECTORY/* includes all jar files"
                  + " in a directory.")
          .addTo(DECLARED);

  public static final Setting<String> STORAGE_PREFIX =
      Setting.ofString("remote.log.storage.manager.impl.prefix", "rsm.config.")
          .rule(NOT_EMPTY, prefix -> !prefix.isEmpty())
          .documentation(
              "Settings with this prefix are passed to the plugin that stores segments, without"
                  + " the prefix.")
          .addTo(DECLARED);

  public static final Setting<String> METADATA_PREFIX =
      Setting.ofString("remote.log.metadata.manager.impl.prefix", "rlmm.config.")
          .rule(NOT_EMPTY, prefix -> !prefix.isEmpty())
          .documentation(
              "The prefix of the settings for the topic __remote_log_metadata, such as remote.log.metadata.topic.replication.factor.")
          .addTo(DECLARED);

  public static final Setting<Integer> CUSTOM_METADATA_MAX_BYTES =
      Setting.ofInt("remote.log.metadata.custom.metadata.max.bytes", 128)
          .atLeast(0)
          .documentation(
              "Maximum size of the custom metadata that a storage backend attaches to a segment."
                  + " If it is exceeded, uploads of the partition stop until its leader changes.")
          .addTo(DECLARED);

  public static final Setting<Long> INDEX_CACHE_TOTAL_SIZE_BYTES =
      Setting.ofLong("remote.log.index.file.cache.total.size.bytes", 1L << 30)
          .dynamic()
          .atLeast(1L)
          .documentation(
              "Maximum size of the in-memory cache of remote segment indexes. Capped at 1/32 of"
                  + " the heap.")
          .addTo(DECLARED);

  public static final Setting<Long> INDEX_CACHE_TTL_MS =
      Setting.ofLong("remote.log.index.file.cache.ttl.ms", 900_000L)
          .atLeast(-1L)
          .documentation(
              "How long an unused index of a remote segment remains in memory; -1 for no limit.")
          .addTo(DECLARED);

  public static final Setting<Integer> COPIER_THREADS =
      Setting.ofInt("remote.log.manager.copier.thread.pool.size", 10)
          .dynamic()
          .atLeast(1)
          .documentation("Maximum number of concurrent segment uploads.")
          .addTo(DECLARED);

  public static final Setting<Integer> EXPIRATION_THREADS =
      Setting.ofInt("remote.log.manager.expiration.thread.pool.size", 10)
          .dynamic()
          .atLeast(1)
          .documentation("Number of partitions whose remote segments expire at the same time.")
          .addTo(DECLARED);

  /** Read with {@link #followerThreads}. */
  static final Setting<Integer> FOLLOWER_THREADS =
      Setting.ofInt("remote.log.manager.follower.thread.pool.size", 2)
          .dynamic()
          .atLeast(1)
          .documentation(
              "Number of followed partitions whose remote segments are looked up at the same time.")
          .addTo(DECLARED);

  static final Setting<Integer> THREADS =
      Setting.ofInt("remote.log.manager.thread.pool.size", 2)
          .atLeast(1)
          .documentation(
              "The former name of remote.log.manager.follower.thread.pool.size, which takes"
                  + " precedence if both are set.")
          .addTo(DECLARED);

  public static final Setting<Long> TASK_INTERVAL_MS =
      Setting.ofLong("remote.log.manager.task.interval.ms", 30_000L)
          .atLeast(1L)
          .documentation("How often to check for segments to upload and remote segments to delete.")
          .addTo(DECLARED);

  public static final Setting<Long> TASK_RETRY_BACKOFF_MS =
      Setting.ofLong("remote.log.manager.task.retry.backoff.ms", 500L)
          .atLeast(1L)
          .documentation("Initial backoff before a failed remote storage operation is retried.")
          .addTo(DECLARED);

  public static final Setting<Long> TASK_RETRY_BACKOFF_MAX_MS =
      Setting.ofLong("remote.log.manager.task.retry.backoff.max.ms", 30_000L)
          .atLeast(1L)
          .documentation(
              "Maximum backoff between retries of a remote storage operation. The backoff doubles"
                  + " after each failure.")
          .addTo(DECLARED);

  public static final Setting<Double> TASK_RETRY_JITTER =
      Setting.ofDouble("remote.log.manager.task.retry.jitter", 0.2)
          .between(0.0, 0.5)
          .documentation(
              "Random jitter applied to the retry backoff, as a fraction of the backoff.")
          .addTo(DECLARED);

  public static final Setting<Integer> READER_THREADS =
      Setting.ofInt("remote.log.reader.threads", 10)
          .dynamic()
          .atLeast(1)
          .documentation(
              "Maximum number of concurrent reads from remote storage. A small heap lowers it, but not below 2.")
          .addTo(DECLARED);

  public static final Setting<Integer> READER_MAX_PENDING_TASKS =
      Setting.ofInt("remote.log.reader.max.pending.tasks", 100)
          .atLeast(1)
          .unit("reads")
          .documentation(
              "Maximum number of queued reads from remote storage. Reads fail when the queue is"
                  + " full.")
          .addTo(DECLARED);

  public static final Setting<Long> COPY_MAX_BYTES_PER_SECOND =
      Setting.ofLong("remote.log.manager.copy.max.bytes.per.second", Long.MAX_VALUE)
          .dynamic()
          .atLeast(1L)
          .unit("bytes/s")
          .documentation(
              "Maximum rate at which this node uploads to remote storage, enforced by pausing"
                  + " between segments.")
          .addTo(DECLARED);

  public static final Setting<Integer> COPY_QUOTA_WINDOW_NUM =
      Setting.ofInt("remote.log.manager.copy.quota.window.num", 11)
          .atLeast(1)
          .documentation("Number of samples used to measure the upload rate.")
          .withoutEffect(NO_SAMPLES)
          .addTo(DECLARED);

  public static final Setting<Integer> COPY_QUOTA_WINDOW_SIZE_SECONDS =
      Setting.ofInt("remote.log.manager.copy.quota.window.size.seconds", 1)
          .atLeast(1)
          .unit("seconds")
          .documentation("Duration of each sample of the upload rate.")
          .withoutEffect(NO_SAMPLES)
          .addTo(DECLARED);

  public static final Setting<Long> FETCH_MAX_BYTES_PER_SECOND =
      Setting.ofLong("remote.log.manager.fetch.max.bytes.per.second", Long.MAX_VALUE)
          .dynamic()
          .atLeast(1L)
          .unit("bytes/s")
          .documentation("Maximum rate at which this node reads from remote storage.")
          .addTo(DECLARED);

  public static final Setting<Integer> FETCH_QUOTA_WINDOW_NUM =
      Setting.ofInt("remote.log.manager.fetch.quota.window.num", 11)
          .atLeast(1)
          .documentation("Number of samples used to measure the remote read rate.")
          .withoutEffect(NO_SAMPLES)
          .addTo(DECLARED);

  public static final Setting<Integer> FETCH_QUOTA_WINDOW_SIZE_SECONDS =
      Setting.ofInt("remote.log.manager.fetch.quota.window.size.seconds", 1)
          .atLeast(1)
          .unit("seconds")
          .documentation("Duration of each sample of the remote read rate.")
          .withoutEffect(NO_SAMPLES)
          .addTo(DECLARED);

  public static final Setting<Integer> FETCH_MAX_WAIT_MS =
      Setting.ofInt("remote.fetch.max.wait.ms", 500)
          .dynamic()
          .atLeast(1)
          .documentation(
              "Maximum time that a consumer's fetch waits for records from remote storage.")
          .addTo(DECLARED);

  public static final Setting<Long> LIST_OFFSETS_TIMEOUT_MS =
      Setting.ofLong("remote.list.offsets.request.timeout.ms", 30_000L)
          .dynamic()
          .atLeast(1L)
          .documentation("Timeout for looking up an offset by timestamp in remote storage.")
          .addTo(DECLARED);

  public static final Setting<Boolean> FOLLOWER_FETCH_LAST_TIERED_OFFSET_ENABLE =
      Setting.ofBoolean("follower.fetch.last.tiered.offset.enable", false)
          .dynamic()
          .documentation(
              "Whether a new replica copies only records that are not in the remote storage yet"
                  + " (KIP-1023).")
          .withoutEffect("new replicas always begin after the records in the remote storage")
          .addTo(DECLARED);

  public static final Setting<Long> SCRUB_INTERVAL_MS =
      Setting.ofLong("ritsem.tier.scrub.interval.ms", TimeUnit.DAYS.toMillis(30))
          .dynamic()
          .atLeast(0L)
          .documentation(
              "How often the leader of a partition downloads each remote segment to verify it; 0"
                  + " for never. A segment is also verified when it is uploaded.")
          .addTo(DECLARED);

  public static final Setting<Long> SCRUB_BYTES_PER_SECOND =
      Setting.ofLong("ritsem.tier.scrub.bytes.per.second", 1L << 20)
          .dynamic()
          .atLeast(1L)
          .unit("bytes/s")
          .documentation(
              "Maximum rate at which this node downloads remote segments for scrubbing"
                  + " (ritsem.tier.scrub.interval.ms), enforced by pausing between segments.")
          .addTo(DECLARED);

  /** A verification must outlast the pause after which a lagging follower asks for it again. */
  public static final Setting<Long> SCRUB_BEFORE_DELETE_MS =
      Setting.ofLong("ritsem.tier.scrub.before.delete.ms", TimeUnit.HOURS.toMillis(1))
          .dynamic()
          .atLeast(1_000L)
          .documentation(
              "A replica downloads and verifies the remote copy of a segment before it deletes the segment,"
                  + " unless it has done so within this time plus log.retention.check.interval.ms (at least a second).")
          .addTo(DECLARED);

  private TierSettings() {}

  /** All settings of tiered storage. */
  public static List<Setting<?>> all() {
    return List.copyOf(DECLARED);
  }

  /** Whether the node has tiered storage. */
  public static boolean isEnabled(Settings settings) {
    return settings.get(SYSTEM_ENABLE) || !settings.get(TIER).isEmpty();
  }

  /** The number of threads that look up remote segments of followed partitions. */
  public static int followerThreads(Settings settings) {
    return settings.get(settings.isGiven(FOLLOWER_THREADS) ? FOLLOWER_THREADS : THREADS);
  }
}
