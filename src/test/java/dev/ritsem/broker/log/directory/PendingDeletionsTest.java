package dev.ritsem.broker.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class PendingDeletionsTest {
  @Test
  void theLongestDelaysEndEarlyIfThereAreTooMany() {
    PendingDeletions pending = new PendingDeletions(2);
    pending.add(Path.of("forever"), Long.MAX_VALUE);
    pending.add(Path.of("later"), 30);
    pending.add(Path.of("soon"), 20);
    pending.add(Path.of("now"), 10);

    assertThat(pending.takeDue(10)).containsExactly(Path.of("now"), Path.of("forever"));
    assertThat(pending.takeDue(19)).isEmpty();
    assertThat(pending.takeDue(30)).containsExactlyInAnyOrder(Path.of("soon"), Path.of("later"));
  }
}
