package dev.ritsem.service.rest.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.service.rest.format.EmbeddedFormat;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProduceReplyTest {
  @Test
  void storedRecordsHaveAPartitionAndAnOffset() {
    assertThat(
            json(
                ProduceReply.of(
                    200,
                    EmbeddedFormat.PLAIN_TYPE,
                    List.of(
                        new WrittenRecord(0, 17, ErrorCode.NONE, ""),
                        new WrittenRecord(2, 5_000_000_000L, ErrorCode.NONE, "")),
                    null,
                    42)))
        .isEqualTo(
            "{\"offsets\":["
                + "{\"partition\":0,\"offset\":17,\"error_code\":null,\"error\":null},"
                + "{\"partition\":2,\"offset\":5000000000,\"error_code\":null,\"error\":null}],"
                + "\"key_schema_id\":null,\"value_schema_id\":42}");
  }

  @Test
  void othersHaveTheReasonAndWhetherAnotherAttemptHelps() {
    assertThat(
            json(
                ProduceReply.of(
                    200,
                    EmbeddedFormat.PLAIN_TYPE,
                    List.of(
                        new WrittenRecord(0, -1, ErrorCode.INVALID_RECORD, "no \"größe\""),
                        new WrittenRecord(0, -1, ErrorCode.REQUEST_TIMED_OUT, "later")))))
        .isEqualTo(
            "{\"offsets\":["
                + "{\"partition\":null,\"offset\":null,\"error_code\":1,"
                + "\"error\":\"no \\\"größe\\\"\",\"message\":\"no \\\"größe\\\"\"},"
                + "{\"partition\":null,\"offset\":null,\"error_code\":2,"
                + "\"error\":\"later\",\"message\":\"later\"}],"
                + "\"key_schema_id\":null,\"value_schema_id\":null}");
  }

  @Test
  void aBodyWithoutRecordsHasNoPlaces() {
    assertThat(json(ProduceReply.of(200, HttpReply.JSON, List.of())))
        .isEqualTo("{\"offsets\":[],\"key_schema_id\":null,\"value_schema_id\":null}");
  }

  /** All records of a batch have the reason of its rejection. */
  @Test
  void aLongReasonIsNotRepeatedForEveryRecord() {
    WrittenRecord rejected = new WrittenRecord(0, -1, ErrorCode.INVALID_RECORD, "x".repeat(900));

    String json = json(ProduceReply.of(200, HttpReply.JSON, Collections.nCopies(10_000, rejected)));

    assertThat(json.length()).isLessThan(3_000_000);
    assertThat(json).contains(rejected.message());
  }

  private static String json(HttpReply.Document reply) {
    return UTF_8.decode(reply.body()).toString();
  }
}
