package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class HttpReplyTest {
  @Test
  void aBodyThatIsNoJsonIsABadRequest() {
    assertThatThrownBy(() -> parse("{\"name\": }"))
        .isInstanceOf(HttpException.class)
        .hasMessageContaining("line 1, column 10");
    assertThatThrownBy(() -> parse("[".repeat(900_000)))
        .isInstanceOf(HttpException.class)
        .hasMessageContaining("depth");
  }

  private static void parse(String body) {
    HttpReply.parse(body.getBytes(StandardCharsets.UTF_8));
  }
}
