package dev.ritsem.wire.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.apache.kafka.common.message.ProduceRequestData;
import org.junit.jupiter.api.Test;

class PayerTagTest {
  @Test
  void aRequestNamesItsPayer() {
    assertThat(sentWith("User:alice")).contains("User:alice");
  }

  /** Any client can send the tag, and decoding takes several times its size. */
  @Test
  void aHugeNameIsNotDecoded() {
    assertThat(sentWith("x".repeat(1 << 20)).isPresent()).isFalse();
  }

  private static Optional<String> sentWith(String account) {
    ProduceRequestData request = new ProduceRequestData();
    PayerTag.add(request, account);
    return PayerTag.in(request);
  }
}
