package dev.ritsem.wire.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ImplementedVersionsTest {
  static Stream<ApiKeys> apis() {
    return Stream.of(ApiKeys.values()).filter(ApiKeys::hasValidVersion);
  }

  /** After an upgrade of kafka-clients, this lists the work. See docs/internals/networking.md. */
  @ParameterizedTest
  @MethodSource("apis")
  void everyStableVersionThatTheLibraryKnowsIsImplemented(ApiKeys api) {
    assertThat(ImplementedVersions.highest(api)).isEqualTo(api.latestVersion(false));
  }
}
