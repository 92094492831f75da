package dev.ritsem.wire.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.PeakMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Schema 1 may be used, schema 2 may not, and others have to be looked up. */
class SchemaScanTest {
  private static final long NOW_MS = RandomRecords.NOW_MS;
  private static final UUID GUID = new UUID(3, 4);

  private final List<NamedSchema> asked = new ArrayList<>();

  private final SchemaScan.Rule rule =
      schema -> {
        asked.add(schema);
        return switch (schema.id()) {
          case 1 -> "";
          case 2 -> "not registered";
          default -> null;
        };
      };

  @ParameterizedTest
  @EnumSource(Compression.class)
  void recordsWithRegisteredSchemasPass(Compression compression) {
    ByteBuffer batch =
        batch(
            compression,
            builder -> {
              for (int i = 0; i < 100; i++) {
                builder.append(NOW_MS, null, payload(1, "value " + i), List.of());
              }
              builder.append(NOW_MS, null, null, List.of());
            });

    assertThat(validate(batch, null, rule).recordCount()).isEqualTo(101);
    assertThat(asked).as("one question for records with the same schema").hasSize(1);
  }

  @Test
  void eachWrongRecordIsNamed() {
    ByteBuffer batch =
        batch(
            Compression.NONE,
            builder -> {
              builder.append(NOW_MS, null, payload(1, "a"), List.of());
              builder.append(NOW_MS, null, payload(2, "b"), List.of());
              builder.append(NOW_MS, null, payload(7, "c"), List.of());
              builder.append(NOW_MS, null, ByteBuffer.wrap("text".getBytes(UTF_8)), List.of());
            });

    BatchRejected refusal =
        catchThrowableOfType(BatchRejected.class, () -> validate(batch, null, rule));

    assertThat(refusal.error()).isEqualTo(ErrorCode.INVALID_RECORD);
    assertThat(refusal.fault()).isEqualTo(BatchRejected.Fault.SCHEMAS);
    assertThat(refusal.recordErrors())
        .containsExactly(
            new RecordError(1, "not registered"),
            new RecordError(3, "Its value has no schema: use a schema registry serializer"));
  }

  @Test
  void unknownSchemasAreLookedUpTogetherAndTheBatchStaysAsItIs() {
    ByteBuffer batch =
        batch(
            Compression.NONE,
            builder -> {
              builder.append(NOW_MS, payload(8, "key"), payload(7, "a"), List.of());
              builder.append(NOW_MS, payload(8, "key"), payload(9, "b"), List.of());
            });
    ByteBuffer before = RandomRecords.copy(batch);

    SchemasNotKnown unknown =
        catchThrowableOfType(SchemasNotKnown.class, () -> validate(batch, rule, rule));

    assertThat(unknown.keys()).isEqualTo(Set.of(NamedSchema.of(8)));
    assertThat(unknown.values()).isEqualTo(Set.of(NamedSchema.of(7), NamedSchema.of(9)));
    assertThat(batch).isEqualTo(before);
  }

  @Test
  void aGlobalIdInAHeaderCountsMore() {
    ByteBuffer id =
        ByteBuffer.allocate(17).put((byte) 1).putLong(3).putLong(4).flip().asReadOnlyBuffer();
    List<RecordHeader> headers =
        List.of(
            new RecordHeader("__value_schema_ID", id),
            new RecordHeader("__key_schema_id", id),
            new RecordHeader("__value_schema_id", id));
    LogRecord record = new LogRecord(0, NOW_MS, null, payload(2, "a"), headers);
    ByteBuffer batch =
        batch(
            Compression.NONE,
            builder -> builder.append(NOW_MS, record.key(), record.value(), record.headers()));

    SchemasNotKnown unknown =
        catchThrowableOfType(SchemasNotKnown.class, () -> validate(batch, rule, rule));

    assertThat(unknown.values()).isEqualTo(Set.of(NamedSchema.of(GUID)));
    assertThat(unknown.keys()).as("there is no key").isEmpty();
    assertThat(SchemaPayload.of(record, false))
        .isEqualTo(new SchemaPayload(NamedSchema.of(GUID), payload(2, "a")));
    assertThat(SchemaPayload.of(record, true)).isNull();
  }

  /** The id of a header is that of its record only, and a wrong record stays wrong. */
  @Test
  void aSchemaIsThatOfItsRecordAlone() {
    ByteBuffer id = ByteBuffer.allocate(17).put((byte) 1).putLong(3).putLong(4).flip();
    List<RecordHeader> header = List.of(new RecordHeader("__value_schema_id", id));
    ByteBuffer batch =
        batch(
            Compression.NONE,
            builder -> {
              builder.append(NOW_MS, null, payload(1, "a"), List.of());
              builder.append(NOW_MS, null, payload(1, "a"), header);
              builder.append(NOW_MS, null, payload(1, "a"), List.of());
              builder.append(NOW_MS, null, payload(2, "b"), List.of());
              builder.append(NOW_MS, null, payload(2, "b"), List.of());
              builder.append(NOW_MS, null, payload(1, "a"), List.of());
            });

    BatchRejected refusal =
        catchThrowableOfType(BatchRejected.class, () -> validate(batch, null, rule));

    assertThat(refusal.recordErrors()).extracting(RecordError::batchIndex).containsExactly(3, 4);
    assertThat(asked).contains(NamedSchema.of(GUID));
  }

  private static ByteBuffer batch(Compression compression, Consumer<BatchBuilder> records) {
    try (BatchBuilder builder = new BatchBuilder(compression)) {
      records.accept(builder);
      return RandomRecords.direct(builder.build());
    }
  }

  private static ByteBuffer payload(int schema, String data) {
    byte[] bytes = data.getBytes(UTF_8);
    return ByteBuffer.allocate(5 + bytes.length).put((byte) 0).putInt(schema).put(bytes).flip();
  }

  private static ValidatedBatches validate(
      ByteBuffer batch, SchemaScan.@Nullable Rule keys, SchemaScan.@Nullable Rule values) {
    return BatchValidator.validate(
        batch,
        BatchRules.DEFAULTS,
        NOW_MS,
        Origin.CLIENT,
        new DecompressedBytes(),
        CompressionTime.UNLIMITED,
        PeakMemory.uncharged(),
        new SchemaScan(keys, values));
  }
}
