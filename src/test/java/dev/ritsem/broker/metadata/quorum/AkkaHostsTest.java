package dev.ritsem.broker.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.AddressFromURIString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AkkaHostsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "localhost",
        "10.0.0.1",
        "[::1]",
        "stack_broker1",
        "_a._b_",
        "tasks.broker.1x",
        "3f2a9c1b"
      })
  void akkaKeepsEveryHost(String host) {
    String parsed =
        AddressFromURIString.parse("akka://ritsem@" + AkkaHosts.escape(host) + ":1").host().get();

    assertThat(AkkaHosts.restore(parsed)).isEqualTo(host);
  }

  @ParameterizedTest
  @ValueSource(strings = {"two words", "a/b", "a@b", "-a"})
  void otherTextIsNoHost(String text) {
    assertThat(AkkaHosts.isValid(text)).isFalse();
  }
}
