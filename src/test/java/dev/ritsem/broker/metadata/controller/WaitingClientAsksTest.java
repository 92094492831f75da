package dev.ritsem.broker.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.ritsem.broker.metadata.controller.ControllerActor.Ask;
import dev.ritsem.broker.metadata.producer.ProducerIdRequest.ReserveProducerIds;
import dev.ritsem.testing.TestActors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class WaitingClientAsksTest {
  @RegisterExtension final TestActors actors = TestActors.with(ConfigFactory.empty());

  private final WaitingClientAsks waiting = new WaitingClientAsks(1_000_000);

  @Test
  void onlyRequestsThatHaveWaitedForAWholeIntervalAreOverdue() {
    add("served");
    add("old");
    assertThat(waiting.removeOverdue()).isEmpty();
    add("new");

    assertThat(waiting.next()).extracting(Ask::client).isEqualTo("served");
    assertThat(waiting.removeOverdue()).extracting(Ask::client).containsExactly("old");
    assertThat(waiting.next()).extracting(Ask::client).isEqualTo("new");
    assertThat(waiting.removeOverdue()).isEmpty();
  }

  @Test
  void aRequestIsOverdueEvenIfLaterOnesOfOtherAccountsWereServed() {
    add("first", "eve");
    add("second", "eve");
    assertThat(waiting.removeOverdue()).isEmpty();
    add("third", "eve");
    add("other", "bob");

    assertThat(waiting.next()).extracting(Ask::client).isEqualTo("first");
    assertThat(waiting.next()).extracting(Ask::client).isEqualTo("other");
    assertThat(waiting.removeOverdue()).extracting(Ask::client).containsExactly("second");
    assertThat(waiting.removeOverdue()).extracting(Ask::client).containsExactly("third");
    assertThat(waiting.isEmpty()).isTrue();
  }

  @Test
  void theBytesOfEachAccountAndOfAllAreLimited() {
    assertThat(fill("eve", 100_000)).isEqualTo(12);
    assertThat(fill("mallory", 100_000)).isEqualTo(5);
    fill("trudy", 1);

    assertThat(offer("bob", 100_000)).isFalse();
    assertThat(fill("bob", 3_000)).as("an only request of ordinary size").isEqualTo(1);
    assertThat(offer(null, 100_000)).as("a node's").isTrue();
  }

  @Test
  void oneHugeRequestWaitsAtATimeAndLeavesRoomForSmallOnes() {
    assertThat(fill("eve", 5_000_000)).isEqualTo(1);
    assertThat(offer("mallory", 5_000_000)).isFalse();
    assertThat(offer("eve", 10_000)).isTrue();
  }

  @Test
  void servedAndOverdueRequestsGiveTheirRoomBack() {
    fill("eve", 100_000);
    waiting.next();
    assertThat(fill("eve", 100_000)).isEqualTo(1);

    waiting.removeOverdue();
    waiting.removeOverdue();
    assertThat(fill("eve", 100_000)).isEqualTo(12);
  }

  @Test
  void aHugeRequestIsNotMeasuredToItsEnd() {
    AtomicInteger measured = new AtomicInteger();
    Iterable<Integer> inner =
        () -> Stream.generate(measured::incrementAndGet).limit(500).iterator();
    Iterable<Sized> outer =
        () ->
            Stream.generate(() -> new Sized((Iterable<Integer>) inner::iterator))
                .limit(500)
                .iterator();

    assertThat(offer("eve", new Sized(outer))).isTrue();
    assertThat(measured.get()).isLessThan(20_000);
    assertThat(offer("mallory", 900_000)).isFalse();
  }

  private record Sized(Object content) implements ControllerRequest<Integer> {}

  private long fill(String account, int bytes) {
    Sized request = new Sized(new byte[bytes]);
    return Stream.generate(() -> offer(account, request)).limit(1_000).takeWhile(in -> in).count();
  }

  private boolean offer(@Nullable String account, int bytes) {
    return offer(account, new Sized(new byte[bytes]));
  }

  private boolean offer(@Nullable String account, Sized request) {
    return waiting.tryAdd(new Ask<>(request, actors.system().ignoreRef(), "client", account));
  }

  private void add(String client) {
    add(client, client);
  }

  private void add(String client, String account) {
    waiting.tryAdd(
        new Ask<>(new ReserveProducerIds(), actors.system().ignoreRef(), client, account));
  }
}
