package dev.ritsem.examples;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.StateSettings;
import dev.ritsem.client.state.TopologyDriver;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** A test without a node, with a manual clock. */
class SessionsTest {
  private static final ActorSystem SYSTEM = ActorSystem.create();

  private final TopologyDriver driver =
      new TopologyDriver(
          StateSettings.create("sessions"), Sessions::topology, Instant.now(), SYSTEM);

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
  }

  @Test
  void aSessionEndsAfterHalfAnHourWithoutClicks() {
    for (int minute : List.of(0, 20, 45, 90, 91)) {
      driver.send(Sessions.CLICKS, "anna", "a page", Duration.ofMinutes(minute).toMillis());
    }
    driver.commit();
    assertThat(sessions()).containsExactly("3 clicks in 2700 s");

    driver.advance(Duration.ofHours(1));
    assertThat(sessions()).containsExactly("3 clicks in 2700 s", "2 clicks in 60 s");
  }

  private List<String> sessions() {
    return driver.output(Sessions.SESSIONS).stream().map(Keyed::value).toList();
  }
}
