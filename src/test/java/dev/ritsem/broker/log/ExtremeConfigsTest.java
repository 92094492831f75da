package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSetting;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.topic.TopicEvent;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every topic setting at the extremes that validation accepts, which any owner can choose. */
class ExtremeConfigsTest extends CompactedLogFixture {
  private static final String POLICY = "cleanup.policy";

  /** The only configs under which records expire within a second. */
  private static final Set<String> EXPIRING =
      Set.of("retention.ms=0", "retention.ms=1", "retention.bytes=0", "retention.bytes=1");

  static Stream<Arguments> acceptedExtremes() {
    return TopicSettings.all().stream()
        .flatMap(setting ->
            extremesOf(setting)
                .map(String::valueOf)
                .filter(value -> isAccepted(setting, value))
                .map(value -> Arguments.of(setting.name(), value)));
  }

  private static Stream<Object> extremesOf(TopicSetting<?> setting) {
    return switch (setting.setting().type()) {
      case INT -> Stream.of(Integer.MIN_VALUE, -1, 0, 1, 4, Integer.MAX_VALUE);
      case LONG -> Stream.of(Long.MIN_VALUE, -2, -1, 0, 1, Long.MAX_VALUE - 1, Long.MAX_VALUE);
      case DOUBLE -> Stream.of(Double.NaN, -0.0, 0, Double.MIN_VALUE, 1, Double.POSITIVE_INFINITY);
      case BOOLEAN -> Stream.of("\u0001TRUE ");
      case LIST -> Stream.of("", " ", "*", "compact, compact", "delete,compact,delete");
      case STRING, PASSWORD -> Stream.of("", "\u0001" + setting.defaultValue() + " ");
    };
  }

  private static boolean isAccepted(TopicSetting<?> setting, String value) {
    try {
      TopicSettings.validate(Map.of(setting.name(), value));
      return true;
    } catch (WireException e) {
      return false;
    }
  }

  @ParameterizedTest
  @MethodSource("acceptedExtremes")
  void recentRecordsSurviveRetentionCompactionAndACrash(String name, String value) {
    disk.stampWith(clock::nowMs);
    Map<String, String> topic = new HashMap<>(Map.of(POLICY, "compact,delete"));
    topic.put(name, value);
    segment("a", "b");
    appendTombstone("a");
    segment("c");
    configure(LogConfig.of(topic, Settings.defaults()));
    put(new BatchBuilder(Compression.NONE), clock.nowMs(), "d");

    // The second compaction removes tombstones that the first has marked.
    for (int round = 0; round < 2; round++) {
      clock.advanceMs(500);
      log.applyRetention();
      if (log.flushDue()) {
        log.flush();
      }
      if (config.compacts() && !config.erases()) {
        compact(0);
      }
      log.removeDeletedFiles();
    }
    killAndReopen();
    log.advanceHighWatermark(Long.MAX_VALUE);

    assertThat(log.view().logEndOffset()).isEqualTo(5);
    if (!EXPIRING.contains(name + "=" + value)) {
      assertThat(committedOffsets()).contains(1L, 3L, 4L);
      assertThat(committedOffsets().contains(2L))
          .as("the tombstone is kept")
          .isEqualTo(config.deleteRetentionMs() > 1);
    }
  }

  private void appendTombstone(String key) {
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      builder.append(clock.nowMs(), StandardCharsets.UTF_8.encode(key), null, List.of());
      log.appendAsLeader(TestBatches.validated(builder.build(), clock.nowMs()), 0);
    }
  }

  @ParameterizedTest
  @MethodSource("acceptedExtremes")
  void theControllerReplacesALeader(String name, String value) {
    ClusterFixture cluster = ClusterFixture.ofBrokers(2);
    cluster.apply(
        new TopicEvent.TopicConfigsChanged(
            cluster.assigned("a", 0, 1).id(), Map.of(name, value), Set.of()));

    cluster.fence(0);

    assertThat(cluster.topic("a").leader(0)).isEqualTo(new BrokerId(1));
  }
}
