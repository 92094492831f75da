package dev.ritsem.wire.schema;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class UntrustedJsonTest {
  private static final String TEXT = "{\"city\":\"Malmö\"}";

  private final JsonMapper json = UntrustedJson.mapper().build();

  @Test
  void noNameIsRemembered() throws IOException {
    assertThat(json.readTree(TEXT).fieldNames().next())
        .isNotSameAs(json.readTree(TEXT).fieldNames().next());
    assertThat(json.readTree(TEXT.getBytes(UTF_8)).fieldNames().next())
        .isNotSameAs(json.readTree(TEXT.getBytes(UTF_8)).fieldNames().next());
  }

  @Test
  void bytesThatAreNotUtf8AreRejected() {
    byte[] latin = TEXT.getBytes(ISO_8859_1);

    assertThatThrownBy(() -> json.readTree(latin)).isInstanceOf(JsonParseException.class);
    assertThatThrownBy(() -> json.readTree(new ByteArrayInputStream(latin)))
        .isInstanceOf(JsonParseException.class);
  }
}
