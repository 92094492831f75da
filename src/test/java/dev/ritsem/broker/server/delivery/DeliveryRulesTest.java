package dev.ritsem.broker.server.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchRejected;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.Origin;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.record.RecordIterator;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeliveryRulesTest {
  @Test
  void noTopicConfigAllowsABatchThatTheNodeCannotCopy() {
    LogConfig generous = LogConfig.of(Map.of("max.message.bytes", "40000000"), Settings.defaults());

    assertThat(DeliveryRules.atProduce(generous.batchRules(), generous).maxMessageBytes())
        .isEqualTo(RecordIterator.BOUNDED_BYTES_MAX);
  }

  @Test
  void aRecordThatWouldExceedTheLimitOfASmallHeapOnDeliveryIsNotAccepted() {
    LogConfig generous = LogConfig.of(Map.of("max.message.bytes", "40000000"), Settings.defaults());

    assertThat(
            DeliveryRules.atProduce(generous.batchRules(), generous, 8 << 20)
                .decompressedRecordBytesMax())
        .isBetween(7 << 20, (8 << 20) - 100_000);
  }

  /** Delivery may be turned on later, and then stores the record whatever its size. */
  @Test
  void aRecordMayNotInflateBeyondTheLimitOfTheHeapWhileDeliveryIsOff() {
    BatchRules own = LogConfig.defaults().batchRules();

    assertThat(DeliveryRules.whileOff(own).decompressedRecordBytesMax())
        .isLessThanOrEqualTo((int) OperationLimit.STORED_BATCH.bytes());
    assertThat(DeliveryRules.whileOff(own).maxMessageBytes()).isEqualTo(own.maxMessageBytes());
  }

  /** Each header takes many times its size in memory, and a step of delivery has three copies. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRecordMayHaveTenThousandHeaders(boolean isOn) {
    LogConfig config = LogConfig.defaults();
    BatchRules rules =
        isOn
            ? DeliveryRules.atProduce(config.batchRules(), config)
            : DeliveryRules.whileOff(config.batchRules());

    validateRecord(10_000, rules);
    assertThatThrownBy(() -> validateRecord(10_001, rules))
        .isInstanceOf(BatchRejected.class)
        .hasMessageContaining("10001 headers");
  }

  private static void validateRecord(int headers, BatchRules rules) {
    try (BatchBuilder batch = new BatchBuilder(Compression.NONE)) {
      batch.append(0, null, null, Collections.nCopies(headers, new RecordHeader("a", null)));
      BatchValidator.validate(batch.build(), rules, 0, Origin.CLIENT);
    }
  }
}
