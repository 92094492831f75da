package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdvertisedHostTest {
  @ParameterizedTest
  @CsvSource({
    "PLAINTEXT, broker1.example.com, broker1.example.com",
    "SSL, localhost, localhost",
    "PLAINTEXT, localhost, ''",
    "SSL, 0.0.0.0, ''"
  })
  void aListenerAdvertisesItsOwnHostByDefault(String protocol, String host, String advertised) {
    assertThat(new Listener(protocol, protocol, host, 9092, null).defaultAdvertisedHost())
        .isEqualTo(advertised);
  }
}
