package dev.ritsem.broker.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClientRequestsTest {
  private final ClientRequests requests = new ClientRequests(1_000_000);

  @Test
  void aHugeRequestPassesAloneAndLeavesRoomForSmallOnes() {
    Runnable ended = Objects.requireNonNull(requests.enter("a", 50_000_000));

    assertThat(requests.enter("a", 300_000)).isNull();
    assertThat(requests.enter("a", 100)).isNotNull();
    ended.run();
    assertThat(requests.enter("a", 50_000_000)).isNotNull();
  }

  @Test
  void oneAccountCannotTakeAllPlaces() {
    fill("greedy");

    assertThat(fill("modest")).isEqualTo(10);
    assertThat(IntStream.range(0, 1_000).mapToLong(i -> fill("user-" + i)).sum()).isEqualTo(115);
  }

  private long fill(String account) {
    return Stream.generate(() -> requests.enter(account, 1)).takeWhile(Objects::nonNull).count();
  }

  @Test
  void clientsCannotTakeThePlacesOfTheNodesOwnRequests() {
    assertThat(Stream.generate(() -> requests.enter("a", 1)).takeWhile(Objects::nonNull).count())
        .isEqualTo(ControllerProxy.IN_FLIGHT_MAX / 2);
  }
}
