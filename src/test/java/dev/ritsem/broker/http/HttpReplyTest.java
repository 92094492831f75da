package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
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

  @Test
  void aResponseCannotTakeMuchOfTheHeap() {
    List<String> asLargeAsTheHeap =
        Collections.nCopies((int) (Runtime.getRuntime().maxMemory() >> 20), "x".repeat(1 << 20));

    assertThatThrownBy(() -> HttpReply.jsonBytes(asLargeAsTheHeap))
        .isInstanceOf(HttpException.class)
        .hasMessageContaining("too large");
  }

  private static void parse(String body) {
    HttpReply.parse(body.getBytes(StandardCharsets.UTF_8));
  }
}
