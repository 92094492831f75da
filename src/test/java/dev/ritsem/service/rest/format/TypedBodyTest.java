package dev.ritsem.service.rest.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.http.HttpException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TypedBodyTest {
  @Test
  void oneObjectAfterTheOtherIsARecord() {
    List<TypedRecord> records =
        parse(
            """
            {"key": {"type": "STRING", "data": "42"}, "value": {"data": {"km": 5.0}, "type": "JSON"},
             "headers": [{"name": "h", "value": "eA=="}], "timestamp": "1970-01-01T00:00:01Z"}
            {"partition_id": 3, "value": {"type": "BINARY", "data": "eA=="}}{"value": {"data": null}}\
            """);

    assertThat(records).hasSize(3);
    RecordToWrite first = records.get(0).record();
    assertThat(text(first.key())).isEqualTo("42");
    assertThat(text(first.value())).isEqualTo("{\"km\": 5.0}");
    assertThat(first.timestampMs()).isEqualTo(1_000);
    assertThat(first.headers().get(0).key()).isEqualTo("h");
    assertThat(records.get(1).record().partition()).isEqualTo(3);
    assertThat(text(records.get(1).record().value())).isEqualTo("x");
    assertThat(records.get(2).record().value()).isNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{\"value\":{\"schema\":\"{}\",\"data\":1}}",
        "{\"value\":{\"schema_id\":\"x\",\"data\":1}}",
        "{\"value\":5}",
        "{\"value\":\"text\"}",
        "{\"value\":[1]}",
        "{\"key\":{\"type\":\"JSON\",\"data\":1},\"headers\":5}",
        "{\"value\":{\"type\":\"STRING\",\"data\":1}}",
        "{\"value\":{\"type\":\"XML\",\"data\":1}}",
        "{\"timestamp\":\"today\"}",
        "{\"value\":"
      })
  void aWrongBodyIsABadRequest(String body) {
    assertThatThrownBy(() -> parse(body))
        .isInstanceOfSatisfying(
            HttpException.class, fault -> assertThat(fault.status()).isEqualTo(400));
  }

  private static List<TypedRecord> parse(String body) {
    return TypedBody.parse(body.getBytes(UTF_8));
  }

  private static String text(@Nullable ByteBuffer bytes) {
    return bytes == null ? "" : UTF_8.decode(bytes.duplicate()).toString();
  }
}
