package dev.ritsem.broker.server.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchRejected;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.Origin;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeliveryHeadersTest {

  private static final long SENT_MS = 1_800_000_000_000L;

  private static LogRecord record(String header, String value) {
    return new LogRecord(
        0,
        SENT_MS,
        null,
        null,
        List.of(new RecordHeader(header, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "999999999999999999",
        "1000000000000000000",
        "9223372036854775807",
        "9223372036854775808",
        "99999999999999999999999999"
      })
  void aVeryLargeNumberIsVeryLate(String value) {
    long centuriesMs = SENT_MS * 1_000;

    assertThat(DeliveryHeaders.dueMs(record(DeliveryHeaders.DELIVER_AT, value)))
        .isGreaterThan(centuriesMs);
    assertThat(DeliveryHeaders.dueMs(record(DeliveryHeaders.DELIVER_AFTER, value)))
        .isGreaterThan(centuriesMs);
    assertThat(DeliveryHeaders.isExpired(record(DeliveryHeaders.EXPIRE_AT, value), centuriesMs))
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "0000000000000000000000005, 5", "-1, 1800000000000", "soon, 1800000000000"})
  void otherNumbersAndTexts(String value, long dueMs) {
    assertThat(DeliveryHeaders.dueMs(record(DeliveryHeaders.DELIVER_AT, value))).isEqualTo(dueMs);
  }

  @Test
  void aRecordThatIsWrittenAgainDoesNotTurnTheStateBack() {
    DeliveredRecords older = new DeliveredRecords(3, new WaitingRecord(100, 2));
    DeliveredRecords newer = new DeliveredRecords(9, new WaitingRecord(200, 8));

    assertThat(
            DeliveryHeaders.stateAfter(
                batchWith(newer, RecordBatch.DELIVERY_EPOCH), "source", older))
        .isEqualTo(newer);
    assertThat(
            DeliveryHeaders.stateAfter(
                batchWith(older, RecordBatch.DELIVERY_EPOCH), "source", newer))
        .isEqualTo(newer);
  }

  @Test
  void aProducerCannotForgeTheState() {
    DeliveredRecords forged = new DeliveredRecords(1L << 62, new WaitingRecord(1L << 62, 1L << 62));

    assertThat(
            DeliveryHeaders.stateAfter(
                batchWith(forged, (short) -1), "source", DeliveredRecords.NONE))
        .isEqualTo(DeliveredRecords.NONE);
    assertThatThrownBy(() ->
            BatchValidator.validate(
                batchWith(forged, RecordBatch.DELIVERY_EPOCH).buffer(),
                BatchRules.DEFAULTS,
                0,
                Origin.CLIENT))
        .isInstanceOf(BatchRejected.class)
        .hasMessageContaining("reserved for brokers");
  }

  private static RecordBatch batchWith(DeliveredRecords state, short producerEpoch) {
    LogRecord record = new LogRecord(0, 0, null, null, List.of());
    try (BatchBuilder batch = new BatchBuilder(Compression.NONE)) {
      batch.append(0, null, null, DeliveryHeaders.delivered(record, state, "source"));
      batch.producer(RecordBatch.NO_PRODUCER_ID, producerEpoch, RecordBatch.NO_SEQUENCE);
      return RecordBatch.at(batch.build(), 0);
    }
  }
}
