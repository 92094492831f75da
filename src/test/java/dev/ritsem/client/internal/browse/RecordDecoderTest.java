package dev.ritsem.client.internal.browse;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordDecoderTest {
  @ParameterizedTest
  @CsvSource({
    "AUTO, 6869, text, hi",
    "STRING, 68ff69, text, h\uFFFDi",
    "HEX, 6869, hex, 6869",
    "BASE64, 6869, base64, aGk=",
    "INTEGER, ffff, short, -1",
    "INTEGER, 0000002a, int, 42",
    "INTEGER, 0020000000000001, long, 9007199254740993",
    "INTEGER, 010203, hex, 010203",
    "FLOAT, 3fc00000, float, 1.5",
    "FLOAT, 3ff8000000000000, double, 1.5",
    "FLOAT, 01, hex, 01"
  })
  void decodesOrFallsBackToHex(RecordDecoder decoder, String hex, String format, String text) {
    DecodedBytes decoded =
        decoder.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex)), null, List.of());

    assertThat(decoded.format()).isEqualTo(format);
    assertThat(decoded.text()).isEqualTo(text);
    assertThat(decoder.decode(null, null, List.of())).isEqualTo(DecodedBytes.NONE);
  }
}
