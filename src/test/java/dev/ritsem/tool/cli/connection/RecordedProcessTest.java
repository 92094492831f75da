package dev.ritsem.tool.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class RecordedProcessTest {
  private final RecordedProcess self = RecordedProcess.of(ProcessHandle.current());
  private final Instant anHourLater = self.startedAt().plusSeconds(3_600);

  @Test
  @EnabledOnOs(OS.LINUX)
  void aProcessIsFoundAfterTheClockWasSet() {
    assertThat(new RecordedProcess(self.pid(), anHourLater, self.sinceBoot()).running())
        .isPresent();
    assertThat(new RecordedProcess(self.pid(), self.startedAt(), "1@another-boot").running())
        .isEmpty();
  }

  @Test
  void withoutTicksTheTimeDecides() {
    assertThat(new RecordedProcess(self.pid(), self.startedAt(), "").running()).isPresent();
    assertThat(new RecordedProcess(self.pid(), anHourLater, "").running()).isEmpty();
  }
}
