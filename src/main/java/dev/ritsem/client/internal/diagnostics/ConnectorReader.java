package dev.ritsem.client.internal.diagnostics;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.client.internal.diagnostics.ConnectorStatus.Part;
import dev.ritsem.client.internal.diagnostics.RecordFetch.Source;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.routing.FetchedBatches;
import dev.ritsem.wire.schema.UntrustedJson;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Reads the states of connectors and tasks in the topic in which the workers of Kafka Connect keep
 * them. So no worker has to be reached. Each reading continues where the last one has ended; used
 * by one reading after the other.
 */
public final class ConnectorReader {
  /** As {@code ritsem connect} and the settings file of Apache Kafka name it. */
  public static final String TOPIC = "connect-status";

  private static final String CONNECTOR = "status-connector-";
  private static final Pattern TASK = Pattern.compile("status-task-(.+)-(\\d{1,9})");

  /** Stands for the connector among its tasks. */
  private static final int ITSELF = -1;

  private static final int STEP_BYTES = 1_000_000;

  /** The most fetches from each partition in one reading. */
  private static final int STEPS_MAX = 16;

  /** A stack trace is shorter. */
  private static final int VALUE_BYTES_MAX = 256 * 1024;

  /** Connectors and tasks. */
  private static final int PARTS_MAX = 10_000;

  /** Made with the first status: it takes a tenth of the time of a node's start. */
  private static final class Json {
    private static final JsonMapper MAPPER = UntrustedJson.mapper().build();

    private Json() {}
  }

  private final ClusterReader reader;

  /** Guarded by this, like the other fields; null before the first reading. */
  private @Nullable Uuid topicId;

  private final Map<Integer, Long> positions = new HashMap<>();

  /** By connector and task; the connector itself comes first. */
  private final SortedMap<String, SortedMap<Integer, Part>> parts = new TreeMap<>();

  /** How many parts there are. */
  private int size;

  public ConnectorReader(ClusterReader reader) {
    this.reader = reader;
  }

  /** Reads what has changed since the last reading. */
  public CompletionStage<Connectors> read(ClusterState state) {
    Topic topic = state.topics().get(TOPIC);
    if (topic == null) {
      return CompletableFuture.completedFuture(Connectors.NONE);
    }
    beginAnewWith(topic);
    return reader
        .offsets(state, ClusterState.partitionsOf(List.of(topic)), ClusterReader.START)
        .thenCompose(starts -> read(state, topic, starts).thenApply(done -> starts.size()))
        .thenApply(
            read ->
                result(
                    read == topic.partitions().size()
                        ? ""
                        : "failed connectors: some partitions of %s could not be read"
                            .formatted(TOPIC)))
        .exceptionally(
            failure -> result("failed connectors: " + CompletionCause.of(failure).getMessage()));
  }

  private synchronized void beginAnewWith(Topic topic) {
    if (!topic.id().equals(topicId)) {
      topicId = topic.id();
      positions.clear();
      parts.clear();
      size = 0;
    }
  }

  private synchronized Connectors result(String missing) {
    return new Connectors(
        parts.entrySet().stream()
            // Tasks may be there for a moment longer than their connector.
            .filter(connector -> connector.getValue().containsKey(ITSELF))
            .map(
                connector ->
                    new ConnectorStatus(
                        connector.getKey(), "", List.copyOf(connector.getValue().values())))
            .toList(),
        size < PARTS_MAX
            ? missing
            : String.format(Locale.ROOT, "more than %,d connectors and tasks", PARTS_MAX));
  }

  private CompletionStage<Void> read(
      ClusterState state, Topic topic, Map<TopicPartition, Long> starts) {
    CompletableFuture<?>[] readings =
        starts.entrySet().stream()
            .map(
                start -> {
                  int partition = start.getKey().partition();
                  Source source =
                      new Source(
                          topic.name(), topic.id(), partition, state.leaderOf(start.getKey()));
                  long offset = Math.max(start.getValue(), position(partition));
                  return readOn(source, offset, STEPS_MAX).toCompletableFuture();
                })
            .toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(readings);
  }

  private synchronized long position(int partition) {
    return positions.getOrDefault(partition, 0L);
  }

  private CompletionStage<Void> readOn(Source source, long offset, int steps) {
    return RecordFetch.inspect(
            reader,
            source,
            offset,
            STEP_BYTES,
            IsolationLevel.READ_UNCOMMITTED,
            fetched -> add(source.partition(), offset, fetched) < fetched.highWatermark())
        .thenCompose(
            hasMore -> {
              long next = position(source.partition());
              return !hasMore || next == offset || steps == 1
                  ? CompletableFuture.completedFuture(null)
                  : readOn(source, next, steps - 1);
            });
  }

  /** Takes the states in some batches; returns where the next one begins. */
  private synchronized long add(int partition, long offset, FetchedBatches fetched) {
    long next = offset;
    for (RecordBatch batch : BatchIterator.over(fetched.batches())) {
      if (!batch.isControl()) {
        try (RecordIterator records = RecordIterator.outlines(batch, VALUE_BYTES_MAX)) {
          records.forEachRemaining(this::add);
        }
      }
      next = batch.nextOffset();
    }
    positions.put(partition, next);
    return next;
  }

  private void add(LogRecord record) {
    String key = text(record.key());
    Matcher task = TASK.matcher(key);
    if (task.matches()) {
      add(task.group(1), Integer.parseInt(task.group(2)), record.value());
    } else if (key.startsWith(CONNECTOR)) {
      add(key.substring(CONNECTOR.length()), ITSELF, record.value());
    }
  }

  private void add(String connector, int task, @Nullable ByteBuffer value) {
    SortedMap<Integer, Part> known = parts.getOrDefault(connector, new TreeMap<>());
    int before = known.size();
    if (value == null) {
      known.remove(task);
    } else if (size < PARTS_MAX || known.containsKey(task)) {
      known.put(task, part(task == ITSELF ? null : task, text(value)));
    }
    size += known.size() - before;
    if (known.isEmpty()) {
      parts.remove(connector);
    } else {
      parts.put(connector, known);
    }
  }

  private static Part part(@Nullable Integer task, String value) {
    try {
      return Part.of(task, Json.MAPPER.readTree(value));
    } catch (JsonProcessingException e) {
      return new Part(task, "UNKNOWN", "", "its state in %s cannot be read".formatted(TOPIC));
    }
  }

  private static String text(@Nullable ByteBuffer bytes) {
    return bytes == null ? "" : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
  }
}
