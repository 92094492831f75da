package dev.ritsem.broker.server.quota;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue.Section;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.metrics.MetricConfig;

/**
 * The sliding window in which the use of quotas is measured.
 *
 * @param samples of which the window consists; the last one is incomplete
 */
public record QuotaSettings(int samples, int sampleSeconds) {
  private static final Setting<Integer> WINDOW_NUM =
      Setting.ofInt("quota.window.num", 11)
          .atLeast(1)
          .documentation("Samples kept for client quotas.")
          .build();

  private static final Setting<Integer> WINDOW_SIZE_SECONDS =
      Setting.ofInt("quota.window.size.seconds", 1)
          .atLeast(1)
          .unit("s")
          .documentation(
              "Duration of each sample for client quotas. Also the maximum throttle time for"
                  + " request and connection rate quotas.")
          .build();

  /** The settings, for the list of all settings. */
  public static Section section() {
    return new Section(
        "Client quotas",
        "Quotas themselves are not settings: kafka-configs changes them while the cluster runs.",
        List.of(WINDOW_NUM, WINDOW_SIZE_SECONDS, QuotaPlugin.CALLBACK_CLASS));
  }

  public static QuotaSettings of(Settings settings) {
    return new QuotaSettings(settings.get(WINDOW_NUM), settings.get(WINDOW_SIZE_SECONDS));
  }

  MetricConfig window() {
    return new MetricConfig().samples(samples).timeWindow(sampleSeconds, TimeUnit.SECONDS);
  }

  /** The time that always has passed in a full window. */
  double fullSeconds() {
    return (double) (samples - 1) * sampleSeconds;
  }

  int sampleMs() {
    return Math.toIntExact(TimeUnit.SECONDS.toMillis(sampleSeconds));
  }
}
