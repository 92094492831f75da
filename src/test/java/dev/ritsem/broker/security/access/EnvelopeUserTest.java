package dev.ritsem.broker.security.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import java.util.HexFormat;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnvelopeUserTest {
  /** Truncated, an unknown version, a null type, and a type that exceeds the buffer. */
  @ParameterizedTest
  @ValueSource(strings = {"00", "7fff", "000000", "00007f"})
  void aMalformedPrincipalIsAnInvalidRequest(String principal) {
    EnvelopeRequestData request =
        new EnvelopeRequestData()
            .setRequestPrincipal(HexFormat.of().parseHex(principal))
            .setClientHostAddress(new byte[4]);
    RequestAccess broker = new RequestAccess(new SomeRequest("broker"), null);

    assertThatThrownBy(() -> EnvelopeUser.in(request, broker))
        .isInstanceOfSatisfying(
            WireException.class, e -> assertThat(e.error()).isEqualTo(ErrorCode.INVALID_REQUEST));
  }

  @Test
  void aLongPrincipalHasAShortAccountAndAHugeOneIsRejected() {
    RequestAccess broker = new RequestAccess(new SomeRequest("broker"), null);

    assertThat(EnvelopeUser.access(envelopeOf("x".repeat(4_000)), broker).account().length())
        .isLessThanOrEqualTo(128);
    assertThatThrownBy(() -> EnvelopeUser.access(envelopeOf("x".repeat(4_096)), broker))
        .hasMessageContaining("4096 bytes");
  }

  private static EnvelopeRequestData envelopeOf(String user) {
    return EnvelopeUser.of(new RequestAccess(new SomeRequest(user), null))
        .addTo(new EnvelopeRequestData());
  }
}
