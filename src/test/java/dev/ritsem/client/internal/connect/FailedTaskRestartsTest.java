package dev.ritsem.client.internal.connect;

import static dev.ritsem.client.internal.connect.FailedTaskRestarts.FIRST_PAUSE;
import static dev.ritsem.client.internal.connect.FailedTaskRestarts.LONGEST_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.internal.connect.FailedTaskRestarts.Place;
import dev.ritsem.client.internal.connect.FailedTaskRestarts.Restart;
import dev.ritsem.client.internal.diagnostics.ConnectorStatus;
import dev.ritsem.client.internal.diagnostics.ConnectorStatus.Part;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailedTaskRestartsTest {
  private static final Instant START = Instant.parse("2026-12-22T10:00:00Z");
  private static final String WORKER = "127.0.0.1:8083";
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final FailedTaskRestarts restarts = new FailedTaskRestarts();
  private Instant now = START;

  @Test
  void theFirstRestartComesSoonAndLaterOnesAfterTwiceTheTime() {
    List<Duration> pauses = new ArrayList<>();
    Instant last = now;
    while (pauses.size() < 12) {
      if (!readingAfter(INTERVAL, "FAILED", WORKER).isEmpty()) {
        pauses.add(Duration.between(last, now));
        last = now;
      }
    }

    assertThat(pauses.get(0)).isBetween(FIRST_PAUSE, FIRST_PAUSE.plus(INTERVAL));
    assertThat(pauses.get(1)).isEqualTo(FIRST_PAUSE.multipliedBy(2));
    assertThat(pauses.get(2)).isEqualTo(FIRST_PAUSE.multipliedBy(4));
    assertThat(pauses.get(11)).isEqualTo(LONGEST_PAUSE);
  }

  @Test
  void aTaskThatRanForLongBeginsAnew() {
    readingAfter(INTERVAL, "FAILED", WORKER);
    assertThat(readingAfter(FIRST_PAUSE, "FAILED", WORKER))
        .containsExactly(new Restart(new Place("shop", 0), "no route"));

    readingAfter(FIRST_PAUSE.multipliedBy(4), "RUNNING", WORKER);

    readingAfter(INTERVAL, "FAILED", WORKER);
    assertThat(readingAfter(FIRST_PAUSE, "FAILED", WORKER)).hasSize(1);
  }

  @Test
  void aTaskThatFailsSoonAfterEachStartDoesNotBeginAnew() {
    readingAfter(INTERVAL, "FAILED", WORKER);
    assertThat(readingAfter(FIRST_PAUSE, "FAILED", WORKER)).hasSize(1);

    readingAfter(INTERVAL, "RUNNING", WORKER);

    assertThat(readingAfter(FIRST_PAUSE, "FAILED", WORKER)).isEmpty();
    assertThat(readingAfter(FIRST_PAUSE, "FAILED", WORKER)).hasSize(1);
  }

  @Test
  void tasksOfOtherWorkersAreLeftToThem() {
    readingAfter(INTERVAL, "FAILED", "10.0.0.2:8083");

    assertThat(readingAfter(LONGEST_PAUSE, "FAILED", "10.0.0.2:8083")).isEmpty();
  }

  /** Task 0 of a connector that itself runs. */
  private List<Restart> readingAfter(Duration time, String state, String worker) {
    now = now.plus(time);
    return restarts.due(
        List.of(
            new ConnectorStatus(
                "shop",
                "source",
                List.of(
                    new Part(null, "RUNNING", worker, ""),
                    new Part(0, state, worker, "no route")))),
        WORKER,
        now);
  }
}
