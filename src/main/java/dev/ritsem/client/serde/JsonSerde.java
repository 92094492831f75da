package dev.ritsem.client.serde;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.lang.reflect.Type;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe serde for plain JSON, based on Jackson. It needs no schema registry.
 *
 * <pre>{@code
 * record Order(String customer, long cents, Instant at) {}
 *
 * Serde<Order> orders = JsonSerde.of(Order.class);
 * Serde<List<Order>> batches = JsonSerde.of(new TypeReference<List<Order>>() {});
 * }</pre>
 *
 * <p>{@code java.time} values are ISO 8601 text. Unknown fields are ignored, and missing fields are
 * null or zero, so a type can gain and lose fields. A null value is a tombstone.
 *
 * @param <T> the type of the values
 */
public final class JsonSerde<T> implements Serde<T> {
  private static final ObjectMapper DEFAULT_MAPPER =
      JsonMapper.builder()
          .addModule(new JavaTimeModule())
          .enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(
              DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
              DeserializationFeature.ACCEPT_FLOAT_AS_INT,
              DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
          .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
          .disable(
              SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
              SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
          .build();

  private final Type type;
  private final ObjectMapper mapper;
  private final boolean isStrict;
  private final ObjectReader reader;
  private final ObjectWriter writer;
  private final Serializer<T> serializer = this::write;
  private final Deserializer<T> deserializer = this::read;

  private JsonSerde(Type type, ObjectMapper mapper, boolean isStrict) {
    JavaType resolved = mapper.constructType(type);
    this.type = type;
    this.mapper = mapper;
    this.isStrict = isStrict;
    this.reader =
        isStrict
            ? mapper
                .readerFor(resolved)
                .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .withHandler(new DerivedProperties(mapper))
            : mapper.readerFor(resolved);
    // A writer that is bound to a supertype would omit the fields of its subtypes.
    this.writer =
        resolved.isFinal() || resolved.isContainerType()
            ? mapper.writerFor(resolved)
            : mapper.writer();
  }

  /** A serde for a record or any other class that Jackson can map. */
  public static <T> JsonSerde<T> of(Class<T> type) {
    return new JsonSerde<>(type, DEFAULT_MAPPER, false);
  }

  /** A serde for a generic type, such as {@code List<Order>}. */
  public static <T> JsonSerde<T> of(TypeReference<T> type) {
    return new JsonSerde<>(type.getType(), DEFAULT_MAPPER, false);
  }

  /** A copy that uses your mapper, with its modules and features instead of the defaults. */
  public JsonSerde<T> withMapper(ObjectMapper mapper) {
    return new JsonSerde<>(type, mapper, isStrict);
  }

  /**
   * A copy that fails on unknown fields, whose contents would otherwise be lost. Rename a field
   * with Jackson's {@code JsonAlias}, and drop one with {@code JsonIgnoreProperties}.
   */
  public JsonSerde<T> strict() {
    return new JsonSerde<>(type, mapper, true);
  }

  /** Does nothing, because a serde owns no resources. */
  @Override
  public void close() {}

  @Override
  public Serializer<T> serializer() {
    return serializer;
  }

  @Override
  public Deserializer<T> deserializer() {
    return deserializer;
  }

  private byte @Nullable [] write(String topic, @Nullable T value) {
    try {
      return value == null ? null : writer.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new SerializationException(
          "cannot write " + type.getTypeName() + " as JSON for " + topic + ": " + e.getMessage(),
          e);
    }
  }

  private @Nullable T read(String topic, byte @Nullable [] json) {
    try {
      return json == null ? null : reader.readValue(json);
    } catch (IOException e) {
      throw new SerializationException(
          "cannot read JSON from " + topic + " as " + type.getTypeName() + ": " + e.getMessage(),
          e);
    }
  }
}
