package dev.ritsem.service.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.http.HttpException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StreamPositionTest {
  @Test
  void theTextOfAPositionCanBeReadAgain() {
    StreamPosition position = StreamPosition.parse("0:17,12:4");
    position.advance(12, 5);

    assertThat(position).hasToString("0:17,12:5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "17", "0:", "0:x", "-1:4", "0:-4", "0:1,,1:1"})
  void otherTextsAreRefused(String text) {
    assertThatThrownBy(() -> StreamPosition.parse(text))
        .isInstanceOf(HttpException.class)
        .hasMessageContaining("0:17,1:4");
  }
}
