package dev.ritsem.service.rest.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ObjectStreamTest {
  private static final String FIRST = "{\"a\":\"} \\\" {\",\"b\":[{}]}";

  private final ObjectStream objects = new ObjectStream();

  private String add(String part) {
    return new String(objects.add(part.getBytes(UTF_8)), UTF_8);
  }

  @Test
  void objectsAreWholeHoweverTheyArrive() {
    List<String> whole = new ArrayList<>();
    for (char one : (FIRST + "\n {}").toCharArray()) {
      String found = add(String.valueOf(one));
      if (!found.isEmpty()) {
        whole.add(found);
      }
    }

    assertThat(whole).containsExactly(FIRST, "\n {}");
    assertThat(objects.isInside()).isFalse();
  }

  @Test
  void theBeginningOfAnObjectWaitsForItsEnd() {
    assertThat(add("{}{}{\"a\"")).isEqualTo("{}{}");
    assertThat(objects.isInside()).isTrue();
    assertThat(objects.heldBytes()).as("twice the four that wait").isEqualTo(8);

    assertThat(add(":1}")).isEqualTo("{\"a\":1}");
  }

  @Test
  void anObjectWithoutAnEndIsRefused() {
    assertThatThrownBy(() -> add("{\"a\":\"" + "x".repeat(4_000_000)))
        .hasMessageContaining("must not exceed 4,000,000 bytes");
  }
}
