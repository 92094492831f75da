package dev.ritsem.broker.metadata.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigAlteration.OperationType;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConfigAlterationTest {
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
