package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Seeds;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Events have the bytes that Kafka writes. The expected bytes are in a file beside the test, which
 * Apache Kafka's own classes wrote. Each line has a name, the key and the value in hexadecimal; the
 * value of a tombstone is "null". The test has the content of each record.
 *
 * @param <E> events
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class EventFormatContract<E> {
  private static final HexFormat HEX = HexFormat.of();
  private static final int DAMAGED = 5_000;

  private final CoordinatorEventFormat<E> format;
  private final List<KafkaRecord> records;

  /**
   * @param file beside the test
   */
  protected EventFormatContract(CoordinatorEventFormat<E> format, String file) {
    this.format = format;
    try (InputStream in = getClass().getResourceAsStream(file)) {
      records =
          new String(Objects.requireNonNull(in, file).readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .map(KafkaRecord::of)
              .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The content of the file's records, in order. Those whose names begin with "read-" have an old
   * version, which is only read.
   */
  protected abstract Map<String, E> expected();

  /** The entities of the records. */
  protected abstract List<String> entityIds();

  List<KafkaRecord> records() {
    return records;
  }

  @ParameterizedTest
  @MethodSource("records")
  void readsKafkasRecords(KafkaRecord record) {
    E read = format.decode(ByteBuffer.wrap(record.key), wrapped(record.value));

    assertThat(read).isEqualTo(expected().get(record.name));
    assertThat(format.entityId(Objects.requireNonNull(read))).isIn(entityIds());
  }

  @ParameterizedTest
  @MethodSource("records")
  void writesKafkasRecords(KafkaRecord record) {
    E event = Objects.requireNonNull(expected().get(record.name), record.name);

    assertThat(format.key(event)).isEqualTo(record.key);
    if (!record.name.startsWith("read-")) {
      assertThat(format.value(event)).isEqualTo(record.value);
    }
  }

  @Test
  void theFileHasEveryEvent() {
    assertThat(records)
        .extracting(KafkaRecord::toString)
        .containsExactlyElementsOf(expected().keySet());
  }

  @Test
  void damagedRecordsAreErrorsOrOtherRecordsAndNeverMore() {
    Seeds.forEach(
        getClass(),
        DAMAGED,
        seed -> {
          Random random = Seeds.random(seed);
          KafkaRecord record = records.get(random.nextInt(records.size()));
          ByteBuffer key = damaged(record.key, random);
          ByteBuffer value = record.value == null ? null : damaged(record.value, random);
          try {
            E event = format.decode(key, value);
            assertThat(event == null || format.key(event).length > 0).isTrue();
          } catch (IllegalArgumentException | BufferUnderflowException e) {
            assertThat(e).as("a refusal").isNotNull();
          }
        });
  }

  private static ByteBuffer damaged(byte[] bytes, Random random) {
    byte[] changed = Arrays.copyOf(bytes, bytes.length);
    for (int i = random.nextInt(3); i > 0; i--) {
      changed[random.nextInt(changed.length)] = (byte) random.nextInt();
    }
    int length = random.nextInt(4) == 0 ? random.nextInt(changed.length) : changed.length;
    return ByteBuffer.wrap(changed, 0, length);
  }

  private static @Nullable ByteBuffer wrapped(byte @Nullable [] bytes) {
    return bytes == null ? null : ByteBuffer.wrap(bytes);
  }

  /** A record of the file. */
  static final class KafkaRecord {
    private final String name;
    private final byte[] key;
    private final byte @Nullable [] value;

    private KafkaRecord(String name, byte[] key, byte @Nullable [] value) {
      this.name = name;
      this.key = key;
      this.value = value;
    }

    private static KafkaRecord of(String line) {
      String[] words = line.split(" ", -1);
      byte[] value = words[2].equals("null") ? null : HEX.parseHex(words[2]);
      return new KafkaRecord(words[0], HEX.parseHex(words[1]), value);
    }

    @Override
    public String toString() {
      return name;
    }
  }
}
