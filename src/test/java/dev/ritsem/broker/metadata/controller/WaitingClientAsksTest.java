package dev.ritsem.broker.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.ritsem.broker.metadata.controller.ControllerActor.Ask;
import dev.ritsem.broker.metadata.producer.ProducerIdRequest.ReserveProducerIds;
import dev.ritsem.testing.TestActors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class WaitingClientAsksTest {
  @RegisterExtension final TestActors actors = TestActors.with(ConfigFactory.empty());

  private final WaitingClientAsks waiting = new WaitingClientAsks();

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

  private void add(String client) {
    add(client, client);
  }

  private void add(String client, String account) {
    waiting.add(new Ask<>(new ReserveProducerIds(), actors.system().ignoreRef(), client, account));
  }
}
