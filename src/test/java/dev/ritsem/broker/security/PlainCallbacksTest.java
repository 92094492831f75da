package dev.ritsem.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PlainCallbacksTest {
  private static final int FEW_ITERATIONS = 3;
  private static final int MOST_ITERATIONS = 16_384;

  private static PlainCallbacks callbacks(ScramMechanism mechanism, String password, int iterations)
      throws Exception {
    ScramCredential credential =
        new ScramFormatter(mechanism).generateCredential(password, iterations);
    PlainCallbacks callbacks = new PlainCallbacks((user, wanted) -> credential, List.of(mechanism));
    callbacks.configure(Map.of(), "PLAIN", List.of());
    return callbacks;
  }

  @ParameterizedTest
  @EnumSource(ScramMechanism.class)
  void passwordsOfAnyLengthFitTheirScramKeys(ScramMechanism mechanism) throws Exception {
    for (int length : new int[] {1, 64, 65, 128, 129, 1_000}) {
      String password = "ß" + "x".repeat(length - 1);
      PlainCallbacks callbacks = callbacks(mechanism, password, FEW_ITERATIONS);

      assertThat(callbacks.authenticate("user", password.toCharArray())).isTrue();
      assertThat(callbacks.authenticate("user", (password + "x").toCharArray())).isFalse();
    }
  }

  /** Hashed anew in each iteration, this one would take minutes. */
  @Test
  @Timeout(30)
  void aHugePasswordCostsNoMoreThanAnother() throws Exception {
    PlainCallbacks callbacks = callbacks(ScramMechanism.SCRAM_SHA_512, "secret", MOST_ITERATIONS);

    assertThat(callbacks.authenticate("user", new char[5_000_000])).isFalse();
  }
}
