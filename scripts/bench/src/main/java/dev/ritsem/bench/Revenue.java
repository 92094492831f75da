package dev.ritsem.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** The records, serdes and windows that both applications of {@code scripts/bench/state} use. */
public final class Revenue {
  public static final Duration WINDOW = Duration.ofSeconds(1);
  public static final Serde<Order> ORDERS = json(Order.class);
  public static final Serde<Total> TOTALS = json(Total.class);
  public static final Total NONE = new Total(0, 0);

  /** The input, keyed by customer. */
  public record Order(long id, String product, long cents) {}

  /** The state and the output, whose timestamp is within its window. */
  public record Total(long orders, long cents) {
    public Total plus(Order order) {
      return new Total(orders + 1, cents + order.cents());
    }
  }

  private Revenue() {}

  private static <T> Serde<T> json(Class<T> type) {
    ObjectMapper mapper = new ObjectMapper();
    ObjectWriter writer = mapper.writerFor(type);
    ObjectReader reader = mapper.readerFor(type);
    return Serdes.serdeFrom(
        (topic, value) -> {
          try {
            return value == null ? null : writer.writeValueAsBytes(value);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        (topic, bytes) -> {
          try {
            return bytes == null ? null : reader.readValue(bytes);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }
}
