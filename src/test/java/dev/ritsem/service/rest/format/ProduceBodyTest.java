package dev.ritsem.service.rest.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.ritsem.broker.http.HttpException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProduceBodyTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "5",
        "-0.10",
        "12345678901234567890123",
        "true",
        "\"ä \\u00e4 \\\"\"",
        "{\"a\" : [1, {}]}",
        "[]"
      })
  void aJsonValueKeepsItsBytes(String value) {
    for (String form : List.of("{\"value\":%s}", "{ \"value\" : %s , \"key\" : 1 }")) {
      RecordToWrite record =
          parse("{\"records\":[" + form.formatted(value) + "]}", EmbeddedFormat.JSON).get(0);

      assertThat(text(record.value())).isEqualTo(value);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"c080", "e08080", "eda080", "f0808080", "f4908080", "f5808080", "ff"})
  void aJsonValueIsUtf8(String bytes) {
    String invalid = new String(HexFormat.of().parseHex(bytes), ISO_8859_1);
    for (String form :
        List.of("\"%s\"", "{\"%s\":1}", "[".repeat(70) + "\"%s\"" + "]".repeat(70))) {
      byte[] body =
          ("{\"records\":[{\"value\":" + form.formatted(invalid) + "}]}").getBytes(ISO_8859_1);

      assertThatThrownBy(() -> ProduceBody.parse(body, EmbeddedFormat.JSON, null))
          .isInstanceOf(HttpException.class)
          .hasMessageContaining("UTF-8");
    }
  }

  @Test
  void allMembersOfARecordAreRead() {
    RecordToWrite record =
        parse(
                """
                {"ignored": {"a": [1]}, "records": [{"partition": 3, "key": "aw==", "value": "dg==",
                  "timestamp": 17, "headers": [{"key": "h", "value": "eA=="}, {"key": "n"}]}]}\
                """,
                EmbeddedFormat.BINARY)
            .get(0);

    assertThat(record.partition()).isEqualTo(3);
    assertThat(text(record.key())).isEqualTo("k");
    assertThat(text(record.value())).isEqualTo("v");
    assertThat(record.timestampMs()).isEqualTo(17);
    assertThat(record.headers().get(0).key()).isEqualTo("h");
    assertThat(text(record.headers().get(0).value())).isEqualTo("x");
    assertThat(record.headers().get(1).value()).isNull();
  }

  @Test
  void textIsStoredWithoutItsQuotes() {
    RecordToWrite record =
        parse("{\"records\":[{\"key\":null,\"value\":\"a\\nä\"}]}", EmbeddedFormat.TEXT).get(0);

    assertThat(record.key()).isNull();
    assertThat(text(record.value())).isEqualTo("a\nä");
  }

  @Test
  void textIsUnescapedAsJacksonDoes() throws IOException {
    List<String> pieces =
        List.of(
            "",
            "a",
            "u",
            "ä€😀",
            "\\\"",
            "\\\\",
            "\\/",
            "\\b\\f\\n\\r\\t",
            "\\u0000",
            "\\u007f",
            "\\u0080",
            "\\u07FF",
            "\\u0800",
            "\\uffff",
            "\\ud83d",
            "\\uDE00",
            "\\udbff",
            "\\udfff");
    JsonMapper jackson = new JsonMapper();
    for (String first : pieces) {
      for (String second : pieces) {
        for (String third : pieces) {
          String string = '"' + first + second + third + '"';

          assertThat(
                  parse("{\"records\":[{\"value\":" + string + "}]}", EmbeddedFormat.TEXT)
                      .get(0)
                      .value())
              .as(string)
              .isEqualTo(UTF_8.encode(jackson.readTree(string).asText()));
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{}",
        "{\"records\":[]}",
        "{\"records\":[5]}",
        "{\"records\":[{\"value\":5}",
        "{\"records\":[{\"value\":5}]} {}",
        "{\"records\":[{\"valeu\":5}]}",
        "{\"records\":[{\"value\":\"%\"}]}",
        "{\"records\":[{\"value\":\"eA==\",\"partition\":9999999999}]}",
        "{\"records\":[{\"value\":\"eA==\",\"timestamp\":-7}]}"
      })
  void aWrongBodyIsABadRequest(String body) {
    assertThatThrownBy(() -> parse(body, EmbeddedFormat.BINARY))
        .isInstanceOfSatisfying(
            HttpException.class, fault -> assertThat(fault.status()).isEqualTo(400));
  }

  @Test
  void aRequestHasALimitedNumberOfRecords() {
    String many =
        String.join(",", Collections.nCopies(ProduceBody.RECORDS_MAX + 1, "{\"value\":1}"));

    assertThatThrownBy(() -> parse("{\"records\":[" + many + "]}", EmbeddedFormat.JSON))
        .hasMessage("a request can contain at most 10,000 records");
    assertThatThrownBy(
            () -> ProduceBody.lines("1\n".repeat(ProduceBody.RECORDS_MAX + 1).getBytes(UTF_8)))
        .hasMessage("a request can contain at most 10,000 records");
  }

  @Test
  void eachLineIsARecord() {
    assertThat(ProduceBody.lines("a\r\n\n{\"b\": 1}\nc".getBytes(UTF_8)))
        .map(ProduceBodyTest::text)
        .containsExactly("a", "{\"b\": 1}", "c");
  }

  @Test
  void theContentTypeNamesTheFormat() {
    assertThat(
            Stream.of(
                    "application/vnd.kafka.binary.v2+json; charset=utf-8",
                    "application/vnd.kafka.v2+json",
                    "application/json",
                    null)
                .map(EmbeddedFormat::ofType))
        .containsExactly(
            EmbeddedFormat.BINARY, EmbeddedFormat.BINARY, EmbeddedFormat.JSON, EmbeddedFormat.JSON);
    assertThatThrownBy(() -> EmbeddedFormat.ofType("application/vnd.kafka.xml.v2+json"))
        .hasMessageContaining("application/vnd.kafka.binary.v2+json");
  }

  private static List<RecordToWrite> parse(String body, EmbeddedFormat format) {
    return ProduceBody.parse(body.getBytes(UTF_8), format, null);
  }

  private static String text(@Nullable ByteBuffer bytes) {
    return bytes == null ? "" : UTF_8.decode(bytes.duplicate()).toString();
  }
}
