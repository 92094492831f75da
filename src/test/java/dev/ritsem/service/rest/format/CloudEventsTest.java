package dev.ritsem.service.rest.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordHeader;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CloudEventsTest {
  private static final Map<String, String> ATTRIBUTES =
      Map.of(
          "id",
          "1",
          "source",
          "/caf%C3%A9",
          "specversion",
          "1.0",
          "type",
          "paid",
          "partitionkey",
          "ada");

  private static final String EVENT =
      "{\"id\":\"1\",\"source\":\"/a\",\"specversion\":\"1.0\",\"type\":\"paid\",\"data\":{\"n\":1.50}}";

  @Test
  void theHeadersOfARequestBecomeThoseOfTheRecord() {
    RecordToWrite record = read("application/json", ATTRIBUTES, "{\"n\": 1.50}", true).get(0);

    assertThat(headers(record))
        .containsEntry("ce_id", "1")
        .containsEntry("ce_source", "/café")
        .containsEntry("content-type", "application/json");
    assertThat(text(record.key())).isEqualTo("ada");
    assertThat(text(record.value())).isEqualTo("{\"n\": 1.50}");
    assertThat(json(record))
        .isEqualTo(
            "{\"id\":\"1\",\"partitionkey\":\"ada\",\"source\":\"/café\",\"specversion\":\"1.0\","
                + "\"type\":\"paid\",\"datacontenttype\":\"application/json\",\"data\":{\"n\":1.50}}");
  }

  @Test
  void anEventWithoutDataHasNoValue() {
    RecordToWrite record = read("", ATTRIBUTES, "", false).get(0);

    assertThat(record.value()).isNull();
    assertThat(record.key()).as("only if it is wanted").isNull();
    assertThat(json(record)).doesNotContain("data");
  }

  @Test
  void controlCharactersDoNotMakeAnEventSixTimesAsLarge() {
    Map<String, String> attributes = new HashMap<>(ATTRIBUTES);
    attributes.put("subject", "%01".repeat(3_000));
    RecordToWrite record = read("text/plain", attributes, "\0".repeat(3_000), false).get(0);

    assertThat(json(record)).contains("\"data_base64\":\"AAAA").hasSizeLessThan(5_000);
  }

  @Test
  void aStructuredEventIsStoredAsItIs() {
    RecordToWrite record = read("application/cloudevents+json", Map.of(), EVENT, false).get(0);

    assertThat(text(record.value())).isEqualTo(EVENT);
    assertThat(headers(record))
        .containsEntry("content-type", "application/cloudevents+json; charset=UTF-8");
    assertThat(json(record)).isEqualTo(EVENT);
  }

  @Test
  void aNumberWithAHugeExponentIsCopiedAsWritten() {
    String event = EVENT.replace("1.50", "1e99999999999");

    assertThat(json(read(CloudEvents.STRUCTURED, Map.of(), event, false).get(0))).isEqualTo(event);
  }

  @Test
  void eachEventOfABatchIsARecord() {
    assertThat(
            read(
                "application/cloudevents-batch+json",
                Map.of(),
                "[" + EVENT + "," + EVENT + "]",
                false))
        .map(record -> text(record.value()))
        .containsExactly(EVENT, EVENT);
  }

  @Test
  void onlyEventsInUtf8AreStored() {
    for (String bad : List.of("", "5", "[]", EVENT + "{}", EVENT.replace("/a", "\u00c0\u0080"))) {
      byte[] event = bad.getBytes(ISO_8859_1);
      byte[] batch = ("[" + EVENT + "," + bad + "]").getBytes(ISO_8859_1);

      assertThatThrownBy(
              () -> CloudEvents.read("application/cloudevents+json", Map.of(), event, false))
          .isInstanceOf(HttpException.class);
      assertThatThrownBy(
              () -> CloudEvents.read("application/cloudevents-batch+json", Map.of(), batch, false))
          .isInstanceOf(HttpException.class);
    }
    assertThatThrownBy(
            () -> read("application/cloudevents-batch+json", Map.of(), "[" + EVENT + "] 5", false))
        .isInstanceOf(HttpException.class);
  }

  /** A tree of such an event takes thirty times as much, and can end the node. */
  @Test
  void aLargeEventTakesLittleMoreMemoryThanItsBytes() {
    String event = EVENT.replace("{\"n\":1.50}", "[{}" + ",{}".repeat(500_000) + "]");
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    byte[] body = event.getBytes(UTF_8);
    long before = threads.getCurrentThreadAllocatedBytes();

    assertThat(CloudEvents.read("application/cloudevents+json", Map.of(), body, false)).isPresent();

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(5L * body.length);
  }

  @Test
  void otherRequestsAndRecordsAreNoEvents() {
    assertThat(read("application/json", Map.of(), "{}", false)).isEmpty();
    assertThat(CloudEvents.json(new LogRecord(0, 0, null, UTF_8.encode("{}"), List.of()))).isNull();
    assertThatThrownBy(() -> read("", Map.of("id", "1"), "{}", false))
        .isInstanceOf(HttpException.class)
        .hasMessageContaining("specversion");
  }

  private static List<RecordToWrite> read(
      String type, Map<String, String> attributes, String body, boolean keyed) {
    return CloudEvents.read(type, attributes, body.getBytes(UTF_8), keyed).orElse(List.of());
  }

  private static String json(RecordToWrite record) {
    return new String(Objects.requireNonNull(CloudEvents.json(stored(record))), UTF_8);
  }

  private static LogRecord stored(RecordToWrite record) {
    return new LogRecord(0, 0, record.key(), record.value(), record.headers());
  }

  private static Map<String, String> headers(RecordToWrite record) {
    Map<String, String> headers = new TreeMap<>();
    for (RecordHeader header : record.headers()) {
      headers.put(header.key(), text(header.value()));
    }
    return headers;
  }

  private static String text(@Nullable ByteBuffer bytes) {
    return bytes == null ? "" : UTF_8.decode(bytes.duplicate()).toString();
  }
}
