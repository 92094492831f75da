package dev.ritsem.broker.server.telemetry;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metrics.MetricsObserver.Kind;
import dev.ritsem.broker.metrics.PrometheusText;
import dev.ritsem.broker.metrics.PrometheusText.Sample;
import dev.ritsem.wire.record.Compression;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.shaded.com.google.protobuf.CodedInputStream;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.Descriptor;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.FieldDescriptor;
import org.apache.kafka.shaded.com.google.protobuf.DiscardUnknownFieldsParser;
import org.apache.kafka.shaded.com.google.protobuf.Parser;
import org.apache.kafka.shaded.com.google.protobuf.WireFormat;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the newest metrics of each client. They are forgotten when the client has missed two
 * pushes, and earlier if memory is short and their owner has pushed the most. Thread-safe.
 */
public final class ClientMetricsReceiver {
  /** Series of one client; further ones are left out. */
  static final int SERIES_MAX = 2_000;

  /** Labels of one series; Kafka's clients send a dozen. Each series has those of its resource. */
  static final int LABELS_MAX = 30;

  private static final int LABEL_CHARS_MAX = 200;
  private static final int INTERVALS_KEPT = 3;

  /** Of one push: an empty message is two bytes long, and takes 80 or more when it is parsed. */
  private static final int MESSAGES_MAX = 100_000;

  /** If the settings allow larger pushes, those may have a message for so many bytes. */
  private static final int BYTES_PER_MESSAGE = 10;

  /** As in protobuf-java. */
  private static final int DEPTH_MAX = 100;

  /** What a push, a series and a label take beside their characters. */
  private static final long PUSH_BYTES = 400;

  private static final long SERIES_BYTES = 200;

  private static final long LABEL_BYTES = 150;

  /** Unknown fields would take a hundred times their size. */
  private static final Parser<MetricsData> PARSER =
      DiscardUnknownFieldsParser.wrap(MetricsData.parser());

  private final Clock clock;
  private final int bytesMax;
  private final SharedBudget<String> memory;
  private final FairExecutor worker;

  /** By the client's instance id, the oldest push first. Guarded by this. */
  private final Map<Uuid, Push> pushes = new LinkedHashMap<>();

  /** Sorted instead of hashed, as a client can choose equal hashes. */
  private record Series(String name, Kind kind, SortedMap<String, String> labels)
      implements Comparable<Series> {
    private static final Comparator<Series> ORDER =
        Comparator.comparing(Series::name)
            .thenComparing(Series::kind)
            .thenComparing(Series::labels, Series::compareLabels);

    @Override
    public int compareTo(Series other) {
      return ORDER.compare(this, other);
    }

    private static int compareLabels(
        SortedMap<String, String> some, SortedMap<String, String> others) {
      int order = Integer.compare(some.size(), others.size());
      Iterator<Map.Entry<String, String>> left = some.entrySet().iterator();
      Iterator<Map.Entry<String, String>> right = others.entrySet().iterator();
      while (order == 0 && left.hasNext()) {
        Map.Entry<String, String> one = left.next();
        Map.Entry<String, String> other = right.next();
        order = one.getKey().compareTo(other.getKey());
        if (order == 0) {
          order = one.getValue().compareTo(other.getValue());
        }
      }
      return order;
    }

    long bytes() {
      long bytes = SERIES_BYTES + name.length();
      for (Map.Entry<String, String> label : labels.entrySet()) {
        bytes += LABEL_BYTES + label.getKey().length() + 2L * label.getValue().length();
      }
      return bytes;
    }
  }

  /**
   * What a client has sent.
   *
   * @param owner to whom its memory belongs
   * @param intervalMs the time to the client's next push
   */
  public record Request(
      Uuid instance,
      String owner,
      TelemetryClient client,
      byte compression,
      ByteBuffer bytes,
      int intervalMs) {}

  /** The metrics of a client, from their arrival until newer ones come. */
  private final class Push {
    private final Uuid instance;
    private final long expiryNanos;
    private final SharedBudget<String>.Claim claim;

    /** Whether the memory was needed for others. */
    private volatile boolean lost;

    /** Null once it is read or lost: a push may wait long, and must not keep lost memory. */
    private volatile @Nullable Request unread;

    /** By the name of their metric. Empty until they are read. */
    private volatile Map<String, List<Sample>> samples = Map.of();

    Push(Request request) {
      this.unread = request;
      this.instance = request.instance();
      this.expiryNanos =
          clock.nanoTime()
              + TimeUnit.MILLISECONDS.toNanos((long) INTERVALS_KEPT * request.intervalMs());
      this.claim =
          memory.claim(request.owner(), PUSH_BYTES + request.bytes().remaining(), this::lose);
    }

    private void lose() {
      lost = true;
      unread = null;
      synchronized (ClientMetricsReceiver.this) {
        pushes.remove(instance, this);
      }
    }

    ErrorCode read() {
      Request request = unread;
      unread = null;
      if (request != null) {
        Map<Series, Double> values;
        try {
          values = valuesOf(request);
        } catch (WireException e) {
          claim.release();
          return e.error();
        }
        samples = byName(values);
        long bytes = values.keySet().stream().mapToLong(Series::bytes).sum();
        claim.add(bytes - request.bytes().remaining());
        store(this);
      }
      return lost ? ErrorCode.THROTTLING_QUOTA_EXCEEDED : ErrorCode.NONE;
    }
  }

  /**
   * @param bytesMax the largest push
   * @param memory of the metrics of all clients
   * @param worker reads one push at a time, because a small one may have a million elements;
   *     rejects pushes if too many wait
   */
  public ClientMetricsReceiver(
      Clock clock, int bytesMax, SharedBudget<String> memory, Executor worker) {
    this.clock = clock;
    this.bytesMax = bytesMax;
    this.memory = memory;
    this.worker = FairExecutor.inOrder(worker);
  }

  /**
   * Stores a push, on another thread. Owners take turns; if too many pushes wait, the owner of the
   * most loses its last one.
   *
   * @return INVALID_RECORD if it cannot be read, THROTTLING_QUOTA_EXCEEDED if there is no memory
   *     for it
   */
  public CompletionStage<ErrorCode> receive(Request request) {
    Push push = new Push(request);
    String owner = request.owner();
    CompletableFuture<ErrorCode> result = new CompletableFuture<>();
    Runnable onShed =
        () -> {
          push.claim.release();
          result.complete(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
        };
    return result.completeAsync(push::read, task -> worker.executeOrShed(owner, task, onShed));
  }

  private static Map<String, List<Sample>> byName(Map<Series, Double> values) {
    Map<String, List<Sample>> samples = new TreeMap<>();
    values.forEach((series, value) ->
        samples
            .computeIfAbsent(series.name(), name -> new ArrayList<>(1))
            .add(new Sample(series.kind(), series.labels(), value)));
    return samples;
  }

  private Map<Series, Double> valuesOf(Request request) {
    Map<Series, Double> values = new TreeMap<>();
    MetricsData metrics = parse(request.compression(), request.bytes());
    for (ResourceMetrics resource : metrics.getResourceMetricsList()) {
      Map<String, String> common = new TreeMap<>();
      request
          .client()
          .attributes()
          .forEach((name, value) -> {
            if (!name.startsWith("client_source")) {
              common.put(name, shortened(value));
            }
          });
      addLabels(resource.getResource().getAttributesList(), common);
      for (ScopeMetrics scope : resource.getScopeMetricsList()) {
        scope.getMetricsList().forEach(metric -> add(metric, common, values));
      }
    }
    return values;
  }

  // Not by Kafka's own method: hostile bytes make it allocate gigabytes, or fail with an Error.
  private MetricsData parse(byte compression, ByteBuffer bytes) {
    Compression codec =
        Compression.ofId(compression)
            .orElseThrow(() -> unreadable("unknown compression type " + compression));
    try (InputStream plain = codec.decompress(bytes.duplicate(), bytesMax)) {
      byte[] push = plain.readAllBytes();
      int messagesMax = Math.max(MESSAGES_MAX, bytesMax / BYTES_PER_MESSAGE);
      if (messages(MetricsData.getDescriptor(), CodedInputStream.newInstance(push), 0)
          > messagesMax) {
        throw unreadable("they consist of more than %s messages".formatted(messagesMax));
      }
      return PARSER.parseFrom(push);
    } catch (IOException e) {
      throw unreadable(e.getMessage());
    }
  }

  /** Counts a message and all that it contains, without building them. */
  private static int messages(Descriptor type, CodedInputStream input, int depth)
      throws IOException {
    if (depth > DEPTH_MAX) {
      throw unreadable("they are nested too deeply");
    }
    int count = 1;
    for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      if (field != null
          && field.getType() == FieldDescriptor.Type.MESSAGE
          && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        int outer = input.pushLimit(input.readRawVarint32());
        count += messages(field.getMessageType(), input, depth + 1);
        input.popLimit(outer);
      } else if (!input.skipField(tag)) {
        throw unreadable("a group ends that has not begun");
      }
    }
    return count;
  }

  private static WireException unreadable(@Nullable String reason) {
    return new WireException(ErrorCode.INVALID_RECORD, "The metrics cannot be read: " + reason);
  }

  private static void add(Metric metric, Map<String, String> common, Map<Series, Double> values) {
    boolean counter = metric.hasSum() && metric.getSum().getIsMonotonic();
    List<NumberDataPoint> points =
        metric.hasSum()
            ? metric.getSum().getDataPointsList()
            : metric.getGauge().getDataPointsList();
    String name = nameOf(metric.getName());
    for (NumberDataPoint point : points) {
      if (values.size() >= SERIES_MAX) {
        return;
      }
      SortedMap<String, String> labels = new TreeMap<>(common);
      addLabels(point.getAttributesList(), labels);
      values.put(
          new Series(name, counter ? Kind.COUNT : Kind.GAUGE, labels),
          point.hasAsDouble() ? point.getAsDouble() : point.getAsInt());
    }
  }

  /**
   * {@code org.apache.kafka.producer.record.send.total} becomes kafka_producer_record_send_total.
   */
  private static String nameOf(String metric) {
    String name =
        metric.startsWith("org.apache.") ? metric.substring("org.apache.".length()) : metric;
    return plain(name);
  }

  private static String plain(String name) {
    String plain = shortened(name).replaceAll("[^a-zA-Z0-9_]", "_");
    return plain.isEmpty() || Character.isDigit(plain.charAt(0)) ? "_" + plain : plain;
  }

  private static String shortened(String text) {
    return text.length() <= LABEL_CHARS_MAX ? text : text.substring(0, LABEL_CHARS_MAX);
  }

  private static void addLabels(List<KeyValue> attributes, Map<String, String> labels) {
    for (KeyValue attribute : attributes) {
      if (labels.size() >= LABELS_MAX) {
        return;
      }
      labels.putIfAbsent(
          plain(attribute.getKey()), shortened(attribute.getValue().getStringValue()));
    }
  }

  private synchronized void store(Push push) {
    Push old = pushes.remove(push.instance);
    if (old != null) {
      old.claim.release();
    }
    if (!push.lost) {
      pushes.put(push.instance, push);
    }
  }

  /**
   * The newest values in Prometheus's format.
   *
   * @param shown whether a label with this name and value may be shown
   */
  public PrometheusText text(BiPredicate<String, String> shown) {
    List<Push> known;
    synchronized (this) {
      long now = clock.nanoTime();
      pushes
          .values()
          .removeIf(push -> {
            boolean expired = now - push.expiryNanos > 0;
            if (expired) {
              push.claim.release();
            }
            return expired;
          });
      known = List.copyOf(pushes.values());
    }
    PrometheusText text = new PrometheusText(shown);
    for (Push push : known) {
      Uuid instance = push.instance;
      push.samples.forEach((name, samples) -> {
        for (int i = 0; i < samples.size(); i++) {
          int index = i;
          text.add(name, samples.get(i).kind(), () -> sample(instance, name, index));
        }
      });
    }
    return text;
  }

  /** Looks in the client's newest push: an unread text must not keep those that are not charged. */
  private synchronized @Nullable Sample sample(Uuid instance, String name, int index) {
    Push push = pushes.get(instance);
    List<Sample> samples = push == null ? List.of() : push.samples.getOrDefault(name, List.of());
    return index < samples.size() ? samples.get(index) : null;
  }
}
