package dev.ritsem.broker.server.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.RecordIterator;
import java.util.Map;
import org.junit.jupiter.api.Test;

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
}
