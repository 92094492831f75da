package dev.ritsem.tool.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BootstrapServersTest {
  private static final Map<String, String> VARIABLE =
      Map.of("RITSEM_BOOTSTRAP_SERVERS", "variable:1");

  @Test
  void theOptionOverridesTheFileTheVariableAndRunningNodes() {
    assertThat(choose("option:1", "file:1", VARIABLE, Optional.of("here:1"))).isEqualTo("option:1");
    assertThat(choose(null, "file:1", VARIABLE, Optional.of("here:1"))).isEqualTo("file:1");
    assertThat(choose(null, null, VARIABLE, Optional.of("here:1"))).isEqualTo("variable:1");
    assertThat(choose(null, null, Map.of(), Optional.of("here:1"))).isEqualTo("here:1");
    assertThat(choose(null, null, Map.of(), Optional.empty())).isEqualTo("localhost:9092");
  }

  private static String choose(
      @Nullable String option,
      @Nullable String file,
      Map<String, String> environment,
      Optional<String> here) {
    return ChosenBootstrapServers.choose(option, file, environment, () -> here).list();
  }
}
