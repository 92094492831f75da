package dev.ritsem.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OpenCallsTest {
  private static final RegistryCall LARGE =
      new RegistryCall("POST /subjects/{subject}", Map.of(), Map.of(), "x".repeat(10_000));
  private static final RegistryCall SMALL = new RegistryCall("GET /", Map.of(), Map.of(), "");

  @Test
  void oneUserGetsHalfOfTheMemory() {
    OpenCalls calls = new OpenCalls(200_000);

    assertThat(calls.begin("ada", LARGE)).isTrue();
    assertThat(calls.begin("ada", LARGE)).isTrue();
    assertThat(calls.begin("ada", LARGE)).isFalse();
    assertThat(calls.begin("bob", LARGE)).isTrue();
    assertThat(calls.begin("bob", LARGE)).isTrue();
    assertThat(calls.begin("eve", SMALL)).as("all is used").isFalse();

    calls.end("ada", LARGE);
    assertThat(calls.begin("eve", SMALL)).isTrue();
    assertThat(calls.begin("ada", SMALL)).isTrue();
  }

  @Test
  void twoUsersLeaveRoomForASmallCall() {
    OpenCalls calls = new OpenCalls(10_000_000);
    for (int i = 0; i < 1_000; i++) {
      calls.begin("ada", SMALL);
      calls.begin("bob", SMALL);
    }

    assertThat(calls.begin("ada", SMALL)).isFalse();
    assertThat(calls.begin("eve", SMALL)).isTrue();
  }

  @Test
  void valuesAndParametersCountLikeTheBody() {
    OpenCalls calls = new OpenCalls(200_000);

    assertThat(
            calls.begin(
                "ada", new RegistryCall("GET /", Map.of("a", "x".repeat(100_000)), Map.of(), "")))
        .isFalse();
    assertThat(
            calls.begin(
                "ada",
                new RegistryCall(
                    "GET /", Map.of(), Map.of("a", Collections.nCopies(2_000, "x")), "")))
        .isFalse();
  }
}
