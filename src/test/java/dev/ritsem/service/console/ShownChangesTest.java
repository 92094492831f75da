package dev.ritsem.service.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.http.LimitedCalls;
import dev.ritsem.wire.calls.RecordedChange;
import org.junit.jupiter.api.Test;

class ShownChangesTest {
  @Test
  void aChangeIsShownAlthoughItsLastPartitionIsCutOff() {
    String subject = "%1$s-0, %1$s-1".formatted("t".repeat(249));
    RecordedChange change = new RecordedChange(1, 0, RecordedChange.LEADER, subject, "1 to 2");

    assertThat(change.hasCutSubject()).isTrue();
    assertThat(ConsoleRoutes.shown(LimitedCalls.accessOf("ada"), change)).containsExactly(change);
  }
}
