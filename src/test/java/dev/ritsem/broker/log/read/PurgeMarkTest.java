package dev.ritsem.broker.log.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PurgeMarkTest {
  @Test
  void purgesThatDifferInAnythingGiveDifferentMarks() {
    PurgeMark first = PurgeMark.NONE.next(10, 1_000, 5);

    assertThat(
            List.of(
                first,
                first.next(10, 1_000, 5),
                PurgeMark.NONE.next(10, 1_001, 5),
                PurgeMark.NONE.next(10, 1_000, 6)))
        .doesNotHaveDuplicates();
  }
}
