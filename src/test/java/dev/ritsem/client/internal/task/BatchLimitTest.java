package dev.ritsem.client.internal.task;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.internal.state.BatchResult;
import dev.ritsem.client.internal.state.RawRecord;
import dev.ritsem.client.internal.store.StoreChanges;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BatchLimitTest {
  private final BatchLimit limit = new BatchLimit(500);

  @Test
  void theLimitFollowsTheSizeOfTheOutput() {
    assertThat(settle(100)).isEqualTo(64_000);
    assertThat(settle(20_000)).isEqualTo(1_000);
  }

  /** Runs a fast graph with one output record per input record. */
  private int settle(int recordBytes) {
    RawRecord record = new RawRecord("out", null, null, new byte[recordBytes], 0, List.of());
    for (int batch = 0; batch < 10; batch++) {
      limit.onProcessed(
          limit.records(),
          new BatchResult(
              Collections.nCopies(limit.records(), record), new StoreChanges(), Map.of(), Map.of()),
          1);
    }
    return limit.records();
  }
}
