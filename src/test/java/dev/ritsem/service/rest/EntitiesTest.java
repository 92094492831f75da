package dev.ritsem.service.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.http.HttpException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EntitiesTest {
  private static final PublicUrl SELF = new PublicUrl("here");

  @Test
  void aListHasAllInOrder() {
    assertThat(
            UTF_8
                .decode(Entities.list("N", SELF, List.of(1, 2), n -> Map.of("n", n)).body())
                .toString())
        .isEqualTo(
            "{\"kind\":\"NList\",\"metadata\":{\"self\":\"here\"},\"data\":[{\"n\":1},{\"n\":2}]}");
  }

  @Test
  void aListThatIsTooLargeIsNotBuilt() {
    List<String> endless = Collections.nCopies(Integer.MAX_VALUE, "a".repeat(10_000));

    assertThatThrownBy(() -> Entities.list("N", SELF, endless, url -> Map.of("self", url)))
        .isInstanceOf(HttpException.class);
  }
}
