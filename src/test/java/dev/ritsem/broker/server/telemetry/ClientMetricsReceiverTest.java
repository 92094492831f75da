package dev.ritsem.broker.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.sun.management.ThreadMXBean;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.broker.metrics.PrometheusText;
import dev.ritsem.testing.ManualClock;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.telemetry.internals.ClientTelemetryUtils;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Gauge;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ClientMetricsReceiverTest {
  private static final TelemetryClient CLIENT = new TelemetryClient(Map.of());

  private final ClientMetricsReceiver receiver = receiver(1_000, 1_000_000);

  private static ClientMetricsReceiver receiver(int bytesMax, long memoryBytes) {
    return new ClientMetricsReceiver(
        new ManualClock(0), bytesMax, new SharedBudget<>(memoryBytes), Runnable::run);
  }

  private static ErrorCode push(
      ClientMetricsReceiver receiver, String owner, CompressionType type, byte[] bytes) {
    return receiver
        .receive(
            new ClientMetricsReceiver.Request(
                Uuid.randomUuid(), owner, CLIENT, type.id, ByteBuffer.wrap(bytes), 1_000))
        .toCompletableFuture()
        .join();
  }

  @Test
  void aPushOfCountlessEmptyMessagesIsRefusedBeforeItIsBuilt() {
    ScopeMetrics.Builder scope = ScopeMetrics.newBuilder();
    for (int i = 0; i < 500_000; i++) {
      scope.addMetrics(Metric.getDefaultInstance());
    }
    byte[] bytes =
        MetricsData.newBuilder()
            .addResourceMetrics(ResourceMetrics.newBuilder().addScopeMetrics(scope))
            .build()
            .toByteArray();

    assertThat(push(receiver(1 << 20, 10_000_000), "alice", CompressionType.NONE, bytes))
        .isEqualTo(ErrorCode.INVALID_RECORD);
  }

  @Test
  void unknownFieldsTakeNoMemory() {
    // Groups with the field number 15, nested 50 times.
    byte[] groups =
        ("{".repeat(50) + "|".repeat(50)).repeat(10_000).getBytes(StandardCharsets.US_ASCII);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    ErrorCode error = push(receiver(1 << 20, 10_000_000), "alice", CompressionType.NONE, groups);

    assertThat(error).isEqualTo(ErrorCode.NONE);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(30_000_000);
  }

  @Test
  void metricsOfEveryCompressionTypeAreRead() throws IOException {
    for (CompressionType type : CompressionType.values()) {
      ByteBuffer compressed = ClientTelemetryUtils.compress(gauge("of." + type.name), type);
      byte[] bytes = new byte[compressed.remaining()];
      compressed.get(bytes);
      assertThat(push(receiver, "alice", type, bytes)).isEqualTo(ErrorCode.NONE);
      assertThat(receiver.text(PrometheusText.EVERYTHING).toString())
          .contains("of_" + type.name + " 5");
    }
  }

  @Test
  void anUnreadTextKeepsNoMetricsThatHaveLostTheirMemory() {
    SharedBudget<String> memory = new SharedBudget<>(1_000_000);
    var charging = new ClientMetricsReceiver(new ManualClock(0), 1_000, memory, Runnable::run);
    push(charging, "alice", CompressionType.NONE, gauge("lost").toByteArray());
    PrometheusText text = charging.text(PrometheusText.EVERYTHING);

    memory.limitTo(0);

    assertThat(text.toString()).isEmpty();
    assertThat(text.heldBytes()).isPositive();
  }

  @Test
  void aPushWithoutSeriesIsCharged() {
    SharedBudget<String> memory = new SharedBudget<>(1_000_000);
    var charging = new ClientMetricsReceiver(new ManualClock(0), 1_000, memory, Runnable::run);

    push(charging, "alice", CompressionType.NONE, new byte[] {0x0A, 0});

    assertThat(memory.used()).isGreaterThan(200);
  }

  @Test
  void aHostileLengthIsRefusedWithoutAllocatingIt() {
    for (int length : new int[] {-1, 1 << 29, Integer.MAX_VALUE}) {
      byte[] bytes =
          ByteBuffer.allocate(60)
              .put((byte) 0x82)
              .put("SNAPPY\0".getBytes(StandardCharsets.US_ASCII))
              .putInt(1)
              .putInt(1)
              .putInt(length)
              .array();
      assertThat(push(receiver, "alice", CompressionType.SNAPPY, bytes))
          .isEqualTo(ErrorCode.INVALID_RECORD);
    }
  }

  /** Each of 2,000 series would have its own copy of the labels. */
  @Test
  void aSeriesHasFewLabels() {
    Resource.Builder resource = Resource.newBuilder();
    for (int i = 0; i < 10 * ClientMetricsReceiver.LABELS_MAX; i++) {
      resource.addAttributes(KeyValue.newBuilder().setKey("l" + i));
    }
    MetricsData.Builder metrics = gauge("some").toBuilder();
    metrics.getResourceMetricsBuilder(0).setResource(resource);
    ClientMetricsReceiver large = receiver(100_000, 1_000_000);

    push(large, "alice", CompressionType.NONE, metrics.build().toByteArray());

    assertThat(large.text(PrometheusText.EVERYTHING).toString())
        .contains("some{")
        .containsPattern("=\"\"");
    assertThat(large.text(PrometheusText.EVERYTHING).toString().split("=\""))
        .hasSize(ClientMetricsReceiver.LABELS_MAX + 1);
  }

  @Test
  void oneUserCannotPushOutTheMetricsOfOthers() {
    ClientMetricsReceiver small = receiver(100_000, 20_000);
    push(small, "modest", CompressionType.NONE, gauge("modest").toByteArray());
    Gauge.Builder series = Gauge.newBuilder();
    for (int i = 0; i < 30; i++) {
      series.addDataPoints(
          NumberDataPoint.newBuilder()
              .addAttributes(KeyValue.newBuilder().setKey("l" + i))
              .setAsInt(i));
    }
    MetricsData.Builder greedy = gauge("greedy").toBuilder();
    greedy
        .getResourceMetricsBuilder(0)
        .getScopeMetricsBuilder(0)
        .getMetricsBuilder(0)
        .setGauge(series);
    for (int i = 0; i < 10; i++) {
      assertThat(push(small, "greedy", CompressionType.NONE, greedy.build().toByteArray()))
          .isEqualTo(ErrorCode.NONE);
    }

    assertThat(small.text(PrometheusText.EVERYTHING).toString()).contains("modest 5");
    assertThat(
            small
                .text(PrometheusText.EVERYTHING)
                .toString()
                .lines()
                .filter(line -> line.startsWith("greedy{")))
        .as("one push of 11 KB fits")
        .hasSize(30);
  }

  @Test
  void aWaitingPushThatLosesItsMemoryKeepsNoBytes() {
    List<Runnable> waiting = new ArrayList<>();
    var busy =
        new ClientMetricsReceiver(
            new ManualClock(0), 10_000, new SharedBudget<>(5_000), waiting::add);
    ByteBuffer bytes = ByteBuffer.allocate(10_000);
    WeakReference<ByteBuffer> kept = new WeakReference<>(bytes);

    CompletionStage<ErrorCode> result =
        busy.receive(
            new ClientMetricsReceiver.Request(
                Uuid.randomUuid(), "alice", CLIENT, CompressionType.NONE.id, bytes, 1_000));
    bytes = null;
    System.gc();

    assertThat(kept.get()).isNull();
    waiting.forEach(Runnable::run);
    assertThat(result).isCompletedWithValue(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
  }

  @Test
  @Tag("pre-merge")
  void seriesWithEqualHashesAreToldApartQuickly() {
    int count = ClientMetricsReceiver.SERIES_MAX - 1;
    Gauge.Builder series = Gauge.newBuilder();
    for (int i = 0; i < 15 * count; i++) {
      String bits = Integer.toBinaryString(4096 + i % count);
      AnyValue.Builder colliding =
          AnyValue.newBuilder().setStringValue(bits.replace("0", "Aa").replace("1", "BB"));
      series.addDataPoints(
          NumberDataPoint.newBuilder()
              .addAttributes(KeyValue.newBuilder().setKey("z").setValue(colliding)));
    }
    MetricsData.Builder metrics = gauge("some").toBuilder();
    ResourceMetrics.Builder resource = metrics.getResourceMetricsBuilder(0);
    resource.getScopeMetricsBuilder(0).getMetricsBuilder(0).setGauge(series);
    for (int i = 1; i < ClientMetricsReceiver.LABELS_MAX; i++) {
      resource.getResourceBuilder().addAttributes(KeyValue.newBuilder().setKey("l" + i));
    }
    byte[] bytes = metrics.build().toByteArray();
    ClientMetricsReceiver large = receiver(2 << 20, 100_000_000);

    assertTimeoutPreemptively(
        Duration.ofSeconds(15), () -> push(large, "alice", CompressionType.NONE, bytes));

    assertThat(large.text(PrometheusText.EVERYTHING).toString().lines())
        .filteredOn(line -> line.startsWith("some{"))
        .hasSize(count);
  }

  @Test
  void aLongNameIsNotCopiedForEachPoint() {
    MetricsData.Builder metrics = gauge("org.apache." + "n".repeat(500_000)).toBuilder();
    Gauge.Builder points =
        metrics
            .getResourceMetricsBuilder(0)
            .getScopeMetricsBuilder(0)
            .getMetricsBuilder(0)
            .getGaugeBuilder();
    for (int i = 0; i < 2_000; i++) {
      points.addDataPoints(NumberDataPoint.getDefaultInstance());
    }
    byte[] bytes = metrics.build().toByteArray();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    ErrorCode error = push(receiver(1 << 20, 10_000_000), "alice", CompressionType.NONE, bytes);

    assertThat(error).isEqualTo(ErrorCode.NONE);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(50_000_000);
  }

  @Test
  void aUserWhoFillsTheQueueNeitherDelaysNorExcludesAnother() {
    Queue<Runnable> waiting = new ArrayDeque<>();
    Executor worker =
        task -> {
          if (waiting.size() == 10) {
            throw new RejectedExecutionException();
          }
          waiting.add(task);
        };
    SharedBudget<String> memory = new SharedBudget<>(1_000_000);
    var busy = new ClientMetricsReceiver(new ManualClock(0), 1_000, memory, worker);
    List<CompletionStage<ErrorCode>> greedy = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      greedy.add(busy.receive(request("greedy")));
    }
    long full = memory.used();

    CompletionStage<ErrorCode> modest = busy.receive(request("modest"));
    assertThat(memory.used()).isEqualTo(full);
    waiting.remove().run();
    waiting.remove().run();

    assertThat(modest).isCompletedWithValue(ErrorCode.NONE);
    assertThat(greedy.get(9)).isCompletedWithValue(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
    waiting.forEach(Runnable::run);
    assertThat(greedy.get(8)).isCompletedWithValue(ErrorCode.NONE);
  }

  private static ClientMetricsReceiver.Request request(String owner) {
    ByteBuffer bytes = ByteBuffer.wrap(gauge("some").toByteArray());
    return new ClientMetricsReceiver.Request(
        Uuid.randomUuid(), owner, CLIENT, CompressionType.NONE.id, bytes, 1_000);
  }

  private static MetricsData gauge(String name) {
    Gauge five = Gauge.newBuilder().addDataPoints(NumberDataPoint.newBuilder().setAsInt(5)).build();
    return MetricsData.newBuilder()
        .addResourceMetrics(
            ResourceMetrics.newBuilder()
                .addScopeMetrics(
                    ScopeMetrics.newBuilder()
                        .addMetrics(Metric.newBuilder().setName(name).setGauge(five))))
        .build();
  }
}
