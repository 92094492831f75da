package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class ClientHostsTest {
  @Test
  void onlyPossibleNamesAreLookedUp() throws UnknownHostException {
    assertThat(ClientHosts.resolve("127.0.0.1").isLoopbackAddress()).isTrue();
    assertThatThrownBy(() -> ClientHosts.resolve("a".repeat(255)))
        .isInstanceOf(UnknownHostException.class)
        .hasMessageContaining("more than 254 characters");
  }
}
