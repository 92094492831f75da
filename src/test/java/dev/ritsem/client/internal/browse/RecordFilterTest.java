package dev.ritsem.client.internal.browse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecordFilterTest {
  private static final FoundRecord RECORD =
      new FoundRecord(
          "orders",
          0,
          7,
          0,
          text("42"),
          text(
              "{\"user\":{\"name\":\"Ada"
                  + " Smith\"},\"total\":9.50,\"items\":[\"a\",\"b\"],\"paid\":true}"),
          List.of(new FoundRecord.Header("source", text("web"))));

  private static DecodedBytes text(String text) {
    return DecodedBytes.of(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "smith",
        "'source=web'",
        "key=42",
        "key = '42' AND value~ADA",
        "value.user.name=\"Ada Smith\"",
        "value.total=9.50 and value.paid=true",
        "header.source!=app",
        "value.total>9 and value.total<10",
        "value.total>=9.5 and value.total<=9.5 and value.total=9.5",
        "value.user.name>Ab",
        "value.user.name contains smith",
        "key=1 or key=42",
        "(key=1 or key=42) and not (value.total>100 or partition=3)",
        "not value.missing=1",
        "key>5",
        "partition=0 and offset>=7 and timestamp<2026-12-24T18:00:00Z",
        "value.items.1=b",
        "http://host/?a=b or smith"
      })
  void these_conditions_accept_the_record(String conditions) {
    assertThat(RecordFilter.parse(conditions).accepts(RECORD)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jones",
        "key=4",
        "key=42 and value~jones",
        "value.user=Ada",
        "value.missing=1",
        "value.missing!=1",
        "value.missing<1",
        "value.total>500",
        "value.total>'1'",
        "value.user.name>5",
        "key>100",
        "key=1 or key=2 and value.paid=true",
        "not key=42",
        "not found",
        "header.source=app",
        "header.other=web"
      })
  void these_do_not(String conditions) {
    assertThat(RecordFilter.parse(conditions).accepts(RECORD)).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "total>500 | 1: there is no field 'total'",
        "key=1 and total>500 | 11: there is no field 'total'",
        "(key=1 | 1: this bracket is not closed",
        "key=1) | 6: unmatched closing bracket",
        "key=1 and | 10: a condition is missing",
        "key= | 5: a value is missing",
        "(key=1) key=2 | 9: 'and' or 'or' is missing",
        "timestamp>yesterday | 11: 'yesterday' is not a valid time",
        "timestamp>+1000000000-01-01T00:00:00Z | 11: '+1000000000-01-01T00:00:00Z' is not a valid time"
      })
  void errorsNameThePosition(String conditions, String message) {
    assertThatThrownBy(() -> RecordFilter.parse(conditions))
        .isInstanceOf(InvalidRequestException.class)
        .hasMessageStartingWith("Conditions, position " + message);
  }

  @Test
  void aFieldOfALargeValueIsFoundWithoutBuildingATree() {
    String value = "{\"big\":[%s0],\"a\":1}".formatted("[[[[]]]],".repeat(200_000));
    FoundRecord record = withValue(value);
    RecordFilter filter = RecordFilter.parse("value.a=1");
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    assertThat(filter.accepts(record)).isTrue();

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(5L * value.length());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"a\":1,\"a\":2} | value.a=2 | true",
        "{\"a\":{\"b\":1},\"a\":2} | value.a.b=1 | false",
        "{\"a\":1,\"b\":1e99999999999} | value.a=1 | true",
        "{\"a\":[ 1.50, {} ]} | value.a~[1.50,{}] | true",
        "{\"a\":null} | value.a=null | true",
        "[[0],{\"0\":1}] | value.1.0=1 | true",
        "{\"a\":1 | value.a=1 | false",
        "[1 | value.0=1 | false",
        "'' | value.a=1 | false"
      })
  void fieldsOfUnusualJson(String value, String conditions, boolean matches) {
    assertThat(RecordFilter.parse(conditions).accepts(withValue(value))).isEqualTo(matches);
  }

  private static FoundRecord withValue(String value) {
    return new FoundRecord("orders", 0, 0, 0, text(""), text(value), List.of());
  }

  @Test
  void bracketsHaveALimitedDepth() {
    assertThatThrownBy(() -> RecordFilter.parse("(".repeat(100_000)))
        .hasMessageContaining("at most 20 nested brackets");
    assertThatThrownBy(() -> RecordFilter.parse("not ".repeat(100_000) + "key=1"))
        .hasMessageContaining("at most 20 nested brackets");
  }

  @Test
  void aFieldHasALimitedDepth() {
    String value = "{\"a\":".repeat(50) + 1 + "}".repeat(50);
    assertThat(RecordFilter.parse("value" + ".a".repeat(50) + "=1").accepts(withValue(value)))
        .isTrue();
    assertThatThrownBy(() -> RecordFilter.parse("value" + ".a".repeat(51) + "=1"))
        .hasMessageContaining("a field has at most 50 names");
  }

  @Test
  void bytesThatAreNoTextBecomeHexadecimalDigits() {
    assertThat(DecodedBytes.of(ByteBuffer.wrap(new byte[] {0, 5, (byte) 0xff})))
        .isEqualTo(new DecodedBytes("hex", "0005ff", 3));
    assertThat(DecodedBytes.of(null).format()).isEqualTo("null");
  }

  @Test
  void aTextThatJsonWouldMakeSixTimesAsLongIsShownAsBytes() {
    assertThat(text("\u001c".repeat(1_000)).format()).isEqualTo("hex");
    assertThat(text("a\u001cb" + "\n".repeat(1_000)).format()).isEqualTo("text");
  }

  @Test
  void aSearchHasALimitedNumberOfConditions() {
    assertThatThrownBy(() -> RecordFilter.parse("value.a=1" + " and value.a=1".repeat(20)))
        .hasMessageContaining("a search has at most 20 conditions");
  }

  /** Both {@code String.contains} and {@code String.toLowerCase} can be quadratic. */
  @ParameterizedTest
  @CsvSource({"'', a", "value~, a", "'', İ", "value~, Σ"})
  @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @Tag("pre-merge")
  void aSearchTakesLinearTime(String field, String letter) {
    RecordFilter filter = RecordFilter.parse(field + letter.repeat(100_000) + "b");

    assertThat(filter.accepts(withValue(letter.repeat(2_000_000) + "B"))).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "aabaabaac, aabaac, true",
    "abababc, ABABC, true",
    "aabaab, aabb, false",
    "ab, abc, false",
    "GRÖSSE, grös, true",
    "οδος, ΟΔΟΣ, true",
    "x𐐀y, 𐐨Y, true"
  })
  void aTextIsFoundAfterPartialMatchesAndInAnyCase(String value, String text, boolean matches) {
    assertThat(RecordFilter.parse(text).accepts(withValue(value))).isEqualTo(matches);
  }

  @Test
  void everyValueContainsTheEmptyText() {
    assertThat(RecordFilter.parse("value~''").accepts(withValue(""))).isTrue();
  }
}
