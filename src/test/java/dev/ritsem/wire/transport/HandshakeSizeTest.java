package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandshakeSizeTest {
  /** Measured: 6,000 names "a:b" as URIs take 1,703 KB once they are parsed. */
  @Test
  void anUnfinishedHandshakeCoversTheLargestCertificate() {
    assertThat(HandshakeSize.unfinished(31_000)).isGreaterThan(1_703_000);
  }

  @ParameterizedTest
  @CsvSource({
    "a name, 8206616263646566, 1",
    "a URI, 8603613a62, 4",
    "a list of two, 3006820161820162, 3",
    "a list in an extension, 04083006820161820162, 4",
    "long lengths, 30820004 308101 00, 2",
    "a length of four bytes, 308400000004 8200 8200, 3",
    "a length above any int, 3084ffffffff 8200 8200, 3",
    "an indefinite length, 3080 8200 8200 0000, 4",
    "a length beyond the end, 0320 8200 8200, 3",
    "a cut length, 3082 01, 1",
    "a tag of two bytes, 1f04 8200 8200, 3"
  })
  void noEncodingHidesElements(String what, String hex, int elements) {
    byte[] encoded = HexFormat.of().parseHex(hex.replace(" ", ""));

    assertThat(HandshakeSize.elementsOf(encoded)).as(what).isEqualTo(elements);
  }
}
