package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.ManualClock;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class BoundedLogTest {
  @Test
  void clientsCauseAFewLinesASecondAndTheOthersAreCounted() {
    String name = "bounded";
    ManualClock clock = new ManualClock(0);
    BoundedLog log = new BoundedLog(LoggerFactory.getLogger(name), clock);
    try (CapturedLog captured = new CapturedLog(name, Level.INFO)) {
      for (int i = 0; i < 1_000; i++) {
        log.info("refused");
      }
      assertThat(captured.lines()).hasSize(10);
      clock.advanceMs(1_000);
      log.info("refused");
      assertThat(captured.lines()).last().asString().contains("990 similar messages");
    }
  }
}
