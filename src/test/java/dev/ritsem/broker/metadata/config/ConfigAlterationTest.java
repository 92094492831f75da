package dev.ritsem.broker.metadata.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigAlteration.OperationType;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConfigAlterationTest {
  /** No DescribeConfigs response could carry a longer one. */
  @Test
  void aListCannotOutgrowAStringOfTheProtocol() {
    String list = "a".repeat(32_765);

    assertThat(append("b").applyTo(list)).hasSize(32_767);
    assertThatThrownBy(() -> append("é").applyTo(list))
        .isInstanceOfSatisfying(
            WireException.class,
            refusal -> assertThat(refusal.error()).isEqualTo(ErrorCode.INVALID_CONFIG))
        .hasMessageContaining("key", "32767 bytes");
  }

  private static ConfigOperation append(String element) {
    return new ConfigOperation("key", OperationType.APPEND, element);
  }

  @Test
  void anErrorQuotesAFewKeysWithoutValue() {
    List<ConfigOperation> operations =
        IntStream.range(0, 25)
            .mapToObj(key -> new ConfigOperation(String.valueOf(key), OperationType.SET, null))
            .toList();

    assertThatThrownBy(() -> ConfigOperation.check(operations))
        .hasMessage("Null value not supported for : 0,1,2,3,4,5,6,7,8,9 and 15 more");
  }
}
