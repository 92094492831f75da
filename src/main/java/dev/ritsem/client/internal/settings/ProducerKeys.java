package dev.ritsem.client.internal.settings;

import dev.ritsem.base.config.Setting;
import java.util.ArrayList;
import java.util.List;

/** The settings of producing streams, with the names, defaults and limits of Kafka. */
public final class ProducerKeys {
  private static final List<Setting<?>> DECLARED = new ArrayList<>(ConnectionKeys.ALL);

  public static final Setting<String> ACKS =
      Setting.ofString("acks", "all")
          .oneOf("all", "-1", "1", "0")
          .documentation(
              "Which replicas must receive a record before it is acknowledged: all in-sync"
                  + " replicas, only the leader (1), or none (0).")
          .addTo(DECLARED);

  public static final Setting<Boolean> ALLOW_AUTO_CREATE_TOPICS =
      Setting.ofBoolean("allow.auto.create.topics", true)
          .documentation("Whether writing to a topic that does not exist may create it.")
          .addTo(DECLARED);

  public static final Setting<Integer> BATCH_SIZE =
      Setting.ofInt("batch.size", 16_384)
          .atLeast(0)
          .unit("bytes")
          .documentation("Maximum size of a batch of records for one partition.")
          .addTo(DECLARED);

  public static final Setting<Long> BUFFER_MEMORY =
      Setting.ofLong("buffer.memory", 4_194_304L)
          .atLeast(1L)
          .unit("bytes")
          .documentation(
              "Maximum bytes of unacknowledged records before the stream applies backpressure."
                  + " The default is smaller than Kafka's; increase it on high-latency networks.")
          .addTo(DECLARED);

  public static final Setting<String> COMPRESSION_TYPE =
      Setting.ofString("compression.type", "none")
          .oneOf("none", "gzip", "snappy", "lz4", "zstd")
          .documentation("Compression codec for record batches.")
          .addTo(DECLARED);

  public static final Setting<Long> DELIVERY_TIMEOUT_MS =
      Setting.ofLong("delivery.timeout.ms", 120_000L)
          .atLeast(0L)
          .documentation(
              "Maximum time to deliver a record, including retries, before the send fails.")
          .addTo(DECLARED);

  public static final Setting<Boolean> ENABLE_IDEMPOTENCE =
      Setting.ofBoolean("enable.idempotence", true)
          .documentation(
              "Whether each record is stored exactly once and in order, also after retries.")
          .addTo(DECLARED);

  public static final Setting<Long> LINGER_MS =
      Setting.ofLong("linger.ms", 5L)
          .atLeast(0L)
          .documentation("How long an incomplete batch waits for more records.")
          .addTo(DECLARED);

  public static final Setting<Long> MAX_BLOCK_MS =
      Setting.ofLong("max.block.ms", 60_000L)
          .atLeast(0L)
          .documentation("Maximum time to wait for topic metadata.")
          .addTo(DECLARED);

  public static final Setting<Integer> MAX_IN_FLIGHT =
      Setting.ofInt("max.in.flight.requests.per.connection", 5)
          .atLeast(1)
          .documentation("Maximum number of in-flight requests per broker.")
          .addTo(DECLARED);

  public static final Setting<Integer> MAX_REQUEST_SIZE =
      Setting.ofInt("max.request.size", 1_048_576)
          .atLeast(0)
          .unit("bytes")
          .documentation("Maximum size of a record and of a request.")
          .addTo(DECLARED);

  public static final Setting<Boolean> PARTITIONER_IGNORE_KEYS =
      Setting.ofBoolean("partitioner.ignore.keys", false)
          .documentation("Whether the partition of a record is independent of its key.")
          .addTo(DECLARED);

  public static final Setting<Integer> RETRIES =
      Setting.ofInt("retries", Integer.MAX_VALUE)
          .atLeast(0)
          .documentation(
              "Maximum number of retries of a batch; delivery.timeout.ms is the better limit.")
          .addTo(DECLARED);

  public static final Setting<Integer> TRANSACTION_TIMEOUT_MS =
      Setting.ofInt("transaction.timeout.ms", 60_000)
          .atLeast(1)
          .documentation(
              "Time after which the coordinator aborts an open transaction; streams commit much"
                  + " earlier.")
          .addTo(DECLARED);

  public static final Setting<Boolean> TRACE_PROPAGATION_ENABLE =
      Setting.ofBoolean("ritsem.client.trace.propagation.enable", true)
          .documentation(
              "Whether a record without a traceparent header inherits traceparent and tracestate"
                  + " from the consumed record that its pass-through value stands for.")
          .addTo(DECLARED);

  /** All settings of a producer. */
  public static final List<Setting<?>> ALL = List.copyOf(DECLARED);

  private ProducerKeys() {}
}
