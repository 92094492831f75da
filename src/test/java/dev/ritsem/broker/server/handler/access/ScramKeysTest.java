package dev.ritsem.broker.server.handler.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.access.ScramRecord;
import org.junit.jupiter.api.Test;

class ScramKeysTest {
  @Test
  void aSaltHasALimitBecauseEachLoginCopiesIt() {
    assertThat(derive("ann", 1_024).user()).isEqualTo("ann");
    assertThatThrownBy(() -> derive("ann", 1_025))
        .isInstanceOf(WireException.class)
        .hasMessageContaining("1024");
  }

  @Test
  void aUserWhoCouldNotLogInIsRefused() {
    assertThat(derive("a".repeat(1_000), 32).user()).hasSize(1_000);
    assertThatThrownBy(() -> derive("a".repeat(1_001), 32))
        .isInstanceOf(WireException.class)
        .hasMessageContaining("1000");
  }

  private static ScramRecord derive(String user, int saltBytes) {
    return ScramKeys.derive(user, "SCRAM-SHA-256", new byte[saltBytes], new byte[32], 4_096);
  }
}
