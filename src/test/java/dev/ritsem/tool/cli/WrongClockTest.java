package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.testkit.TestClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What operators are told when the nodes' clock is wrong. */
@Timeout(120)
class WrongClockTest {
  @Test
  @RitsemTest(manualClock = true)
  void aCheckNamesTheDifference(TestClock clock, @BootstrapServers String servers) {
    clock.advance(Duration.ofMinutes(121));

    assertThat(ToolRun.at(servers, "", "health", "--checks").out())
        .contains("WARNING  clocks    the controller's clock and the local clock differ by 2 h");
  }
}
