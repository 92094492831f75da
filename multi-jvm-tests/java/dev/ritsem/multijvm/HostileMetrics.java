package dev.ritsem.multijvm;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Gauge;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;

/** Client metrics (KIP-714) that are expensive to hold. */
public final class HostileMetrics {
  private HostileMetrics() {}

  /** Thousands of series with many labels, compressed with gzip. */
  public static byte[] manySeries() {
    Gauge.Builder gauge = Gauge.newBuilder();
    for (int i = 0; i < 2_000; i++) {
      NumberDataPoint.Builder point = NumberDataPoint.newBuilder().setAsInt(i);
      for (int label = 0; label < 26; label++) {
        point.addAttributes(
            KeyValue.newBuilder()
                .setKey("l" + label)
                .setValue(AnyValue.newBuilder().setStringValue(String.valueOf(i))));
      }
      gauge.addDataPoints(point);
    }
    MetricsData metrics =
        MetricsData.newBuilder()
            .addResourceMetrics(
                ResourceMetrics.newBuilder()
                    .addScopeMetrics(
                        ScopeMetrics.newBuilder()
                            .addMetrics(Metric.newBuilder().setName("m").setGauge(gauge))))
            .build();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
      metrics.writeTo(gzip);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }
}
