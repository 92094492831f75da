package dev.ritsem.service.rest.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.ritsem.testing.Seeds;
import java.io.IOException;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonValuesTest {
  private static final String[] PARTS = {
    "a", "12345678", "é", "€", "𝄞", "\\n", "\\\"", "\\\\", "\\u00e4", "/", " ", "{", "]", ","
  };
  private static final String[] SCALARS = {
    "0", "-0", "17", "-1.50", "2e3", "0.1E-7", "true", "false", "null"
  };
  private static final byte[] CHANGES =
      "\"\\{}[],:0123456789+-.eEtrufalsn x\n\t\0\u0001é€𝄞".getBytes(UTF_8);

  @Test
  void aValueEndsWhereAParserFindsItsEnd() throws Exception {
    RandomGenerator random = Seeds.random(1);
    for (int i = 0; i < 20_000; i++) {
      String before = " ".repeat(random.nextInt(9));
      byte[] value = (before + value(random, 4)).getBytes(UTF_8);
      byte[] more = (new String(value, UTF_8) + " ,\"x\"").getBytes(UTF_8);

      assertThat(JsonValues.end(value, before.length())).isEqualTo(value.length);
      assertThat(JsonValues.end(more, before.length())).isEqualTo(value.length);
    }
  }

  @Test
  void nothingIsValidThatAParserRefuses() {
    RandomGenerator random = Seeds.random(2);
    int refused = 0;
    for (int i = 0; i < 100_000; i++) {
      byte[] json = ("[" + value(random, 3) + "]").getBytes(UTF_8);
      for (int changes = 1 + random.nextInt(2); changes > 0; changes--) {
        json[random.nextInt(1, json.length)] = CHANGES[random.nextInt(CHANGES.length)];
      }
      int end = JsonValues.end(json, 0);
      if (end < 0) {
        refused++;
      } else {
        assertThat(end).as(new String(json, UTF_8)).isEqualTo(endByParser(json));
      }
    }
    assertThat(refused).isBetween(10_000, 90_000);
  }

  /** -1 if it is not valid. */
  private static int endByParser(byte[] json) {
    try (JsonParser parser = new JsonFactory().createParser(json)) {
      if (parser.nextToken() != JsonToken.START_ARRAY) {
        parser.finishToken();
      }
      parser.skipChildren();
      return (int) parser.currentLocation().getByteOffset();
    } catch (IOException e) {
      return -1;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\"", "\"abc", "\"abcdefghijk\\\"", "\"\\", "[", "{\"a\"", "{\"a\":"})
  void aValueWithoutAnEndHasNone(String open) {
    assertThat(JsonValues.end(open.getBytes(UTF_8), 0)).isEqualTo(-1);
  }

  @Test
  void aParserDecidesAboutDeepValues() {
    assertThat(JsonValues.end("[".repeat(5_000_000).getBytes(UTF_8), 0)).isEqualTo(-1);
    assertThat(JsonValues.end(("[".repeat(64) + "]".repeat(64)).getBytes(UTF_8), 0)).isEqualTo(128);
  }

  private static String value(RandomGenerator random, int depth) {
    int kind = random.nextInt(depth == 0 ? 2 : 4);
    if (kind == 0) {
      return SCALARS[random.nextInt(SCALARS.length)];
    }
    if (kind == 1) {
      return string(random);
    }
    StringBuilder json = new StringBuilder(kind == 2 ? "[" : "{");
    for (int members = random.nextInt(4); members > 0; members--) {
      json.append(" ".repeat(random.nextInt(2)));
      json.append(kind == 2 ? "" : string(random) + "\n:");
      json.append(value(random, depth - 1)).append(members > 1 ? "\t," : "");
    }
    return json.append(kind == 2 ? "]" : "}").toString();
  }

  private static String string(RandomGenerator random) {
    StringBuilder text = new StringBuilder("\"");
    for (int parts = random.nextInt(6); parts > 0; parts--) {
      text.append(PARTS[random.nextInt(PARTS.length)]);
    }
    return text.append('"').toString();
  }
}
