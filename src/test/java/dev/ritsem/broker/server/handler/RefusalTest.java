package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.WireException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RefusalTest {
  @Test
  void aMessageThatQuotesALongNameFitsIntoAResponse() {
    Refusal refusal = Refusal.of(WireException.invalidRequest("Unknown: " + "€".repeat(20_000)));

    String message = Objects.requireNonNull(refusal.message());
    assertThat(message).startsWith("Unknown: €");
    assertThat(message.getBytes(StandardCharsets.UTF_8).length).isLessThan(Short.MAX_VALUE);
  }
}
