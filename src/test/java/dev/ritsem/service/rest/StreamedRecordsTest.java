package dev.ritsem.service.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.http.HttpException;
import dev.ritsem.service.rest.format.TypedBody;
import dev.ritsem.service.rest.format.TypedRecord;
import dev.ritsem.service.rest.produce.EncodedRecord;
import dev.ritsem.wire.schema.SchemaType;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StreamedRecordsTest {
  private static final String TOPIC = "t".repeat(249);

  @Test
  void theResultsOfAllRecordsOfAPartFitWithTheLongestTopicName() {
    assertThat(StreamedRecords.resultBytes(TOPIC, records(3_300, TOPIC + "-value"))).isPositive();
  }

  /** A record can name its schema by id, and still gets the subject back. */
  @Test
  void resultsThatRepeatAVeryLongSubjectAreRefused() {
    assertThatThrownBy(() -> StreamedRecords.resultBytes(TOPIC, records(900, "s".repeat(10_000))))
        .hasMessageContaining("send fewer records");
  }

  @Test
  void eachFaultThatWaitsIsChargedOnce() {
    List<EncodedRecord> own = Stream.generate(StreamedRecordsTest::faulty).limit(3_300).toList();
    List<EncodedRecord> shared = Collections.nCopies(3_300, faulty());
    long results =
        StreamedRecords.resultBytes(TOPIC, own) + (3_300L * faulty().record().objectBytes());

    assertThat(StreamedRecords.heldBytes(TOPIC, own)).isEqualTo(results + 3_300 * 2_000);
    assertThat(StreamedRecords.heldBytes(TOPIC, shared)).isEqualTo(results + 2_000);
  }

  @Test
  void theObjectsOfAFaultyRecordAreChargedWhileTheOthersAreWritten() {
    String record = "{\"headers\":[{}%s]}".formatted(",{}".repeat(9_999));
    TypedRecord sent = TypedBody.parse(record.getBytes(UTF_8)).get(0);
    EncodedRecord faulty =
        new EncodedRecord(sent, sent.record(), null, null, HttpException.badRequest("x"));

    assertThat(StreamedRecords.heldBytes(TOPIC, List.of(faulty))).isGreaterThan(1_000_000);
  }

  private static EncodedRecord faulty() {
    TypedRecord sent = records(1, "s").get(0).sent();
    return new EncodedRecord(
        sent, sent.record(), null, null, HttpException.badRequest("x".repeat(1_000)));
  }

  private static List<EncodedRecord> records(int count, String subject) {
    TypedRecord sent = TypedBody.parse("{\"value\":{\"data\":1}}".getBytes(UTF_8)).get(0);
    EncodedRecord.Version schema = new EncodedRecord.Version(SchemaType.AVRO, subject, 1, 1);
    return Collections.nCopies(count, new EncodedRecord(sent, sent.record(), null, schema, null));
  }
}
