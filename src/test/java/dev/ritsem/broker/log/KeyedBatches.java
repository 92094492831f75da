package dev.ritsem.broker.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ritsem.broker.keyindex.KeyIndex;
import dev.ritsem.broker.keyindex.KeyIndexExtension;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.Origin;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.record.ValidatedBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/** Batches for topics with a key index. */
public final class KeyedBatches {
  private KeyedBatches() {}

  /** A record that is to get a sequence number. */
  public record Numbered(String key, long sequence, String value) {
    public Numbered(String key, long sequence) {
      this(key, sequence, key + sequence);
    }
  }

  public static ByteBuffer of(long nowMs, List<Numbered> records) {
    return of(new BatchBuilder(Compression.NONE), nowMs, records);
  }

  public static ByteBuffer of(BatchBuilder builder, long nowMs, List<Numbered> records) {
    try (builder) {
      for (Numbered record : records) {
        ByteBuffer expected = ByteBuffer.wrap(KeySequences.headerValue(record.sequence() - 1));
        builder.append(
            nowMs,
            UTF_8.encode(record.key()),
            UTF_8.encode(record.value()),
            List.of(new RecordHeader(KeySequences.EXPECTED_HEADER, expected)));
      }
      return builder.build();
    }
  }

  public static ValidatedBatches validated(ByteBuffer batch) {
    return BatchValidator.validate(batch, BatchRules.INTERNAL, 0, Origin.CLIENT);
  }

  public static List<String> values(KeyPage page) {
    return page.records().stream()
        .map(record -> new String(Objects.requireNonNull(record.value()), UTF_8))
        .toList();
  }

  /** Attaches a key index to a log that was just opened, as its replica would. */
  public static KeyIndex attachIndex(Log log) {
    try {
      KeyIndex index = new KeyIndexExtension(0).open(log);
      log.attach(index);
      return index;
    } catch (IOException e) {
      throw new LogIoException("open the key index in", log.directory(), e);
    }
  }
}
