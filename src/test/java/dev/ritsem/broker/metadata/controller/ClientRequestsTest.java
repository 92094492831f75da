package dev.ritsem.broker.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClientRequestsTest {
  private final ClientRequests requests = new ClientRequests(1_000_000);

  @Test
  void aHugeRequestPassesAloneAndLeavesRoomForSmallOnes() {
    Runnable ended = Objects.requireNonNull(requests.enter(50_000_000));

    assertThat(requests.enter(300_000)).isNull();
    assertThat(requests.enter(100)).isNotNull();
    ended.run();
    assertThat(requests.enter(50_000_000)).isNotNull();
  }

  @Test
  void clientsCannotTakeThePlacesOfTheNodesOwnRequests() {
    assertThat(Stream.generate(() -> requests.enter(1)).takeWhile(Objects::nonNull).count())
        .isEqualTo(ControllerProxy.IN_FLIGHT_MAX / 2);
  }
}
