package dev.ritsem.client.internal.settings;

import dev.ritsem.base.config.Setting;
import java.util.ArrayList;
import java.util.List;

/** The settings of consuming streams, with the names, defaults and limits of Kafka. */
public final class ConsumerKeys {
  private static final List<Setting<?>> DECLARED = new ArrayList<>(ConnectionKeys.ALL);

  public static final Setting<Boolean> ALLOW_AUTO_CREATE_TOPICS =
      Setting.ofBoolean("allow.auto.create.topics", true)
          .documentation("Whether reading a topic that does not exist may create it.")
          .addTo(DECLARED);

  public static final Setting<String> AUTO_OFFSET_RESET =
      Setting.ofString("auto.offset.reset", "latest")
          .oneOf("earliest", "latest", "none")
          .documentation(
              "Where to start when there is no committed or explicit offset, or the offset is out"
                  + " of range. With none, the stream fails.")
          .addTo(DECLARED);

  public static final Setting<Boolean> CHECK_CRCS =
      Setting.ofBoolean("check.crcs", true)
          .documentation("Whether the checksum of each batch is verified.")
          .addTo(DECLARED);

  public static final Setting<String> CLIENT_RACK =
      Setting.ofString("client.rack", "")
          .documentation("The client's rack or zone, for fetches from a nearby replica.")
          .addTo(DECLARED);

  public static final Setting<Integer> DEFAULT_API_TIMEOUT_MS =
      Setting.ofInt("default.api.timeout.ms", 60_000)
          .atLeast(0)
          .documentation("Timeout for looking up topics and starting offsets, including retries.")
          .addTo(DECLARED);

  public static final Setting<Integer> FETCH_MAX_BYTES =
      Setting.ofInt("fetch.max.bytes", 52_428_800)
          .atLeast(0)
          .documentation("Maximum bytes per fetch, across all partitions.")
          .addTo(DECLARED);

  public static final Setting<Integer> FETCH_MAX_WAIT_MS =
      Setting.ofInt("fetch.max.wait.ms", 500)
          .atLeast(0)
          .documentation(
              "Maximum time that the broker waits for fetch.min.bytes before it responds.")
          .addTo(DECLARED);

  public static final Setting<Integer> FETCH_MIN_BYTES =
      Setting.ofInt("fetch.min.bytes", 1)
          .atLeast(0)
          .documentation("Minimum bytes for which a fetch waits at the broker.")
          .addTo(DECLARED);

  public static final Setting<String> GROUP_ID =
      Setting.ofString("group.id", "")
          .documentation("The consumer group of the stream; empty for none.")
          .addTo(DECLARED);

  public static final Setting<String> GROUP_INSTANCE_ID =
      Setting.ofString("group.instance.id", "")
          .documentation(
              "The id of a static member: if it restarts within the session timeout, it keeps its"
                  + " partitions. Empty for a dynamic member.")
          .addTo(DECLARED);

  public static final Setting<String> GROUP_PROTOCOL =
      Setting.ofString("group.protocol", "consumer")
          .oneOf("consumer")
          .documentation("The group protocol. Only the consumer protocol (KIP-848) is supported.")
          .addTo(DECLARED);

  public static final Setting<String> GROUP_REMOTE_ASSIGNOR =
      Setting.ofString("group.remote.assignor", "")
          .documentation("The server-side assignor that the member prefers; empty for any.")
          .addTo(DECLARED);

  public static final Setting<String> ISOLATION_LEVEL =
      Setting.ofString("isolation.level", "read_uncommitted")
          .oneOf("read_uncommitted", "read_committed")
          .documentation("Whether records of open and aborted transactions are returned.")
          .addTo(DECLARED);

  public static final Setting<Integer> MAX_PARTITION_FETCH_BYTES =
      Setting.ofInt("max.partition.fetch.bytes", 1_048_576)
          .atLeast(0)
          .documentation("Maximum bytes per partition in a fetch.")
          .addTo(DECLARED);

  public static final Setting<Integer> MAX_POLL_INTERVAL_MS =
      Setting.ofInt("max.poll.interval.ms", 300_000)
          .atLeast(1)
          .documentation(
              "How long the group waits until this member has released revoked partitions. Also"
                  + " how long an uncommitted record may block later ones before the stream fails.")
          .addTo(DECLARED);

  public static final Setting<Integer> MAX_POLL_RECORDS =
      Setting.ofInt("max.poll.records", 500)
          .atLeast(1)
          .documentation(
              "Maximum number of records that a share source acquires at a time. Other sources"
                  + " fetch by bytes.")
          .addTo(DECLARED);

  public static final Setting<Long> DRAIN_TIMEOUT_MS =
      Setting.ofLong("ritsem.client.drain.timeout.ms", 30_000L)
          .atLeast(0L)
          .documentation(
              "How long a revoked partition or a stopped source waits until its emitted records"
                  + " are committed. At most max.poll.interval.ms.")
          .addTo(DECLARED);

  public static final Setting<Long> ASSIGNMENT_TIMEOUT_MS =
      Setting.ofLong("ritsem.client.assignment.timeout.ms", 30_000L)
          .atLeast(1L)
          .documentation(
              "How long an assignment handler may take to return start positions before the stream"
                  + " fails.")
          .addTo(DECLARED);

  public static final Setting<Integer> UNCOMMITTED_MAX =
      Setting.ofInt("ritsem.client.uncommitted.max", 100_000)
          .atLeast(1)
          .documentation(
              "Maximum number of emitted and uncommitted records per partition. With more, the"
                  + " stream fails and names the record that was not committed.")
          .addTo(DECLARED);

  public static final Setting<Long> PREFETCH_BYTES =
      Setting.ofLong("ritsem.client.prefetch.bytes", 16_777_216L)
          .atLeast(1L)
          .documentation(
              "Maximum bytes that a stream has requested or fetched and not emitted. A quarter of"
                  + " it is divided evenly among the partitions, so that a paused partition does"
                  + " not block others.")
          .addTo(DECLARED);

  /** All settings of a consumer. */
  public static final List<Setting<?>> ALL = List.copyOf(DECLARED);

  private ConsumerKeys() {}
}
