package dev.ritsem.client.internal.diagnostics;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.client.internal.diagnostics.ConnectorStatus.Part;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.schema.UntrustedJson;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The latest states in the status topic of Kafka Connect, as far as they fit into a part of the
 * heap. Any user who can write to the topic chooses their number and texts. Not thread-safe.
 */
final class ConnectorStates {
  private static final String CONNECTOR = "status-connector-";
  private static final Pattern TASK = Pattern.compile("status-task-(.+)-(\\d{1,9})");

  /** Stands for the connector among its tasks. */
  private static final int ITSELF = -1;

  private static final long BYTES_MAX = OperationLimit.CONNECTOR_STATES.bytes();

  /** Connectors and tasks, however large the heap is. */
  private static final int PARTS_MAX = 10_000;

  /** The objects of a part, without the characters of its texts. */
  private static final int PART_BYTES = 400;

  /** Of a state, a worker's address or an error. */
  private static final int TEXT_LENGTH_MAX = 1_000;

  /** A worker writes about a dozen. */
  private static final int TOKENS_MAX = 1_000;

  /** Made with the first status: it takes a tenth of the time of a node's start. */
  private static final class Json {
    private static final JsonMapper MAPPER =
        new JsonMapper(
            UntrustedJson.factory()
                .streamReadConstraints(
                    StreamReadConstraints.builder().maxTokenCount(TOKENS_MAX).build())
                .build());

    private Json() {}
  }

  /** By connector and task; the connector itself comes first. */
  private final SortedMap<String, SortedMap<Integer, Part>> parts = new TreeMap<>();

  /** Of all parts; at most {@link #BYTES_MAX}. */
  private long bytes;

  private boolean isIncomplete;

  /** Whether a state was ever left out. */
  boolean isIncomplete() {
    return isIncomplete;
  }

  /** Whether the states that were left out might fit by now. */
  boolean isWorthRereading() {
    return isIncomplete && bytes < BYTES_MAX / 2;
  }

  /** By name. */
  List<ConnectorStatus> connectors() {
    return parts.entrySet().stream()
        // Tasks may be there for a moment longer than their connector.
        .filter(connector -> connector.getValue().containsKey(ITSELF))
        .map(connector ->
            new ConnectorStatus(connector.getKey(), "", List.copyOf(connector.getValue().values())))
        .toList();
  }

  /** Applies a record of the topic. */
  void add(LogRecord record) {
    String key = text(record.key());
    Matcher task = TASK.matcher(key);
    if (task.matches()) {
      add(task.group(1), Integer.parseInt(task.group(2)), record.value());
    } else if (key.startsWith(CONNECTOR)) {
      add(key.substring(CONNECTOR.length()), ITSELF, record.value());
    }
  }

  private void add(String connector, int task, @Nullable ByteBuffer value) {
    SortedMap<Integer, Part> known = parts.computeIfAbsent(connector, first -> new TreeMap<>());
    Part outdated = known.remove(task);
    if (outdated != null) {
      bytes -= bytesOf(connector, outdated);
    }
    if (value != null) {
      Part part = part(task == ITSELF ? null : task, text(value));
      long needed = bytesOf(connector, part);
      if (bytes + needed <= BYTES_MAX) {
        known.put(task, part);
        bytes += needed;
      } else {
        isIncomplete = true;
      }
    }
    if (known.isEmpty()) {
      parts.remove(connector);
    }
  }

  /** The name counts for each task, because the health repeats it for each that has failed. */
  private static long bytesOf(String connector, Part part) {
    int characters =
        connector.length() + part.state().length() + part.worker().length() + part.error().length();
    return Math.max(BYTES_MAX / PARTS_MAX, PART_BYTES + (long) Character.BYTES * characters);
  }

  private static Part part(@Nullable Integer task, String value) {
    try {
      Part whole = Part.of(task, Json.MAPPER.readTree(value));
      return new Part(task, cut(whole.state()), cut(whole.worker()), cut(whole.error()));
    } catch (JsonProcessingException e) {
      return new Part(
          task, "UNKNOWN", "", "its state in %s cannot be read".formatted(ConnectorReader.TOPIC));
    }
  }

  private static String cut(String text) {
    return text.length() <= TEXT_LENGTH_MAX ? text : text.substring(0, TEXT_LENGTH_MAX) + "...";
  }

  private static String text(@Nullable ByteBuffer bytes) {
    return bytes == null ? "" : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
  }
}
