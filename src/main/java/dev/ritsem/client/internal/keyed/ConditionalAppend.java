package dev.ritsem.client.internal.keyed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ritsem.calls.KeySequences;
import dev.ritsem.client.KeyedTopic.Appended;
import dev.ritsem.client.KeyedTopic.Entry;
import dev.ritsem.client.KeyedTopic.Stored;
import dev.ritsem.client.SequenceConflictException;
import dev.ritsem.client.UnknownOutcomeException;
import dev.ritsem.record.BatchBuilder;
import dev.ritsem.record.LogRecord;
import dev.ritsem.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** The records of one atomic append, and what is known about the attempts to store them. */
final class ConditionalAppend implements KeyOperation {
  /**
   * A header of the first record, by which a retry recognizes that an earlier attempt was stored.
   */
  static final String ID_HEADER = "ritsem.append.id";

  private final ByteBuffer key;
  private final long expected;
  private final byte[] id;
  private final long startedMs;
  private final List<LogRecord> records = new ArrayList<>();
  private final long sizeInBytes;
  private final CompletableFuture<Appended> result;

  /** Whether an attempt ended without a definite response. It is never reset. */
  private boolean mayBeStored;

  /** Whether it needs a batch of its own, to find out whether an error concerns it. */
  private boolean isolated;

  ConditionalAppend(
      byte[] key,
      long expected,
      List<Entry<byte[]>> entries,
      long id,
      long nowMs,
      CompletableFuture<Appended> result) {
    this.key = ByteBuffer.wrap(key);
    this.expected = expected;
    this.id = Long.toUnsignedString(id, Character.MAX_RADIX).getBytes(UTF_8);
    this.startedMs = nowMs;
    this.result = result;
    long bytes = 0;
    for (Entry<byte[]> entry : entries) {
      LogRecord record =
          new LogRecord(-1, nowMs, this.key, wrap(entry.value()), headers(entry, records.size()));
      records.add(record);
      bytes += BatchBuilder.sizeInBytesMax(record.key(), record.value(), record.headers());
    }
    this.sizeInBytes = bytes;
  }

  private List<RecordHeader> headers(Entry<byte[]> entry, int index) {
    List<RecordHeader> headers = new ArrayList<>();
    for (Header header : entry.headers()) {
      // A record that was read and is appended elsewhere still has the headers of its first append.
      if (!header.key().equals(KeySequences.EXPECTED_HEADER) && !header.key().equals(ID_HEADER)) {
        headers.add(new RecordHeader(header.key(), wrap(header.value())));
      }
    }
    headers.add(
        new RecordHeader(
            KeySequences.EXPECTED_HEADER, wrap(KeySequences.headerValue(expected + index))));
    if (index == 0) {
      headers.add(new RecordHeader(ID_HEADER, wrap(id)));
    }
    return headers;
  }

  private static @Nullable ByteBuffer wrap(byte @Nullable [] bytes) {
    return bytes == null ? null : ByteBuffer.wrap(bytes);
  }

  @Override
  public ByteBuffer key() {
    return key;
  }

  @Override
  public long startedMs() {
    return startedMs;
  }

  int recordCount() {
    return records.size();
  }

  long sizeInBytes() {
    return sizeInBytes;
  }

  void writeTo(BatchBuilder batch) {
    records.forEach(
        record -> batch.append(record.timestamp(), record.key(), record.value(), record.headers()));
  }

  boolean isIsolated() {
    return isolated;
  }

  void isolate() {
    isolated = true;
  }

  void onUnknownOutcome() {
    mayBeStored = true;
  }

  void onStored(int partition, long offset) {
    result.complete(new Appended(expected + records.size(), partition, offset));
  }

  /** Fails the append, or returns the query that reveals whether it conflicts with itself. */
  Optional<KeyOperation> onConflict(long lastSequence) {
    if (mayBeStored && lastSequence > expected) {
      KeyQuery first = new KeyQuery(expected + 1, expected + 1, 1, false);
      return Optional.of(new PendingQuery<>(key, startedMs, first, this::onWinner, this::fail));
    }
    // A key that is behind can still reach the expected number before a delayed attempt arrives.
    fail(new SequenceConflictException(expected, lastSequence));
    return Optional.empty();
  }

  private void onWinner(KeyQuery.Found found) {
    if (found.records().isEmpty()) {
      fail(new IllegalStateException("the broker did not return the conflicting record"));
      return;
    }
    Stored<byte[]> winner = found.records().get(0);
    Header header = winner.headers().lastHeader(ID_HEADER);
    if (header != null && Arrays.equals(header.value(), id)) {
      onStored(winner.partition(), winner.offset());
    } else {
      result.completeExceptionally(new SequenceConflictException(expected, found.lastSequence()));
    }
  }

  @Override
  public void fail(Throwable cause) {
    result.completeExceptionally(mayBeStored ? new UnknownOutcomeException(cause) : cause);
  }
}
