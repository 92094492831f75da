package dev.ritsem.broker.log.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.config.Settings;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IndexIntervalTest {
  /** A fetch reads the headers between two entries on an event loop. */
  @Test
  void aTopicCannotDoWithoutAnIndex() {
    assertThat(intervalFor(Integer.MAX_VALUE)).isEqualTo(65_536);
    assertThat(intervalFor(10_000)).isEqualTo(10_000);
  }

  private static int intervalFor(int configured) {
    return LogConfig.of(
            Map.of("index.interval.bytes", Integer.toString(configured)), Settings.defaults())
        .indexIntervalBytes();
  }
}
