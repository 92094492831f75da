package dev.ritsem.client.serde;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.type.TypeReference;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.List;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JsonSerdeTest {
  private record Order(long cents, @Nullable Instant at) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Paid.class))
  sealed interface Event {}

  record Paid(ZonedDateTime at) implements Event {}

  private final Serde<Order> orders = JsonSerde.of(Order.class);

  @Test
  void writesTimesAsText() {
    assertThat(orders.serializer().serialize("t", new Order(5, Instant.EPOCH)))
        .asString(UTF_8)
        .isEqualTo("{\"cents\":5,\"at\":\"1970-01-01T00:00:00Z\"}");
  }

  @Test
  void preservesGenericTypesSubtypesTimeZonesAndTombstones() {
    Event paid = new Paid(ZonedDateTime.parse("2026-03-01T10:00+01:00[Europe/Stockholm]"));
    assertRoundTrip(JsonSerde.of(Event.class), paid);
    assertRoundTrip(JsonSerde.of(new TypeReference<List<Event>>() {}), List.of(paid));
    assertThat(orders.deserializer().deserialize("t", null)).isNull();
    assertThat(orders.serializer().serialize("t", null)).isNull();
  }

  @Test
  void toleratesAddedAndRemovedFields() {
    assertThat(read("{\"cents\":5,\"note\":1}")).isEqualTo(new Order(5, null));
  }

  @Test
  void rejectsInputThatWouldBeReadOnlyInPart() {
    for (String json : List.of("", "{", "{} {}", "{\"cents\":1.5}")) {
      assertThatThrownBy(() -> read(json), json).isInstanceOf(SerializationException.class);
    }
  }

  private Order read(String json) {
    return orders.deserializer().deserialize("t", json.getBytes(UTF_8));
  }

  private static <T> void assertRoundTrip(Serde<T> serde, T value) {
    assertThat(serde.deserializer().deserialize("t", serde.serializer().serialize("t", value)))
        .isEqualTo(value);
  }
}
