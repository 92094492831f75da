package dev.ritsem.client.internal.keyed;

import dev.ritsem.client.KeyedTopic.Appended;
import dev.ritsem.client.KeyedTopic.Stored;
import dev.ritsem.client.SequenceConflictException;
import dev.ritsem.client.UnknownOutcomeException;
import dev.ritsem.wire.record.BatchBuilder;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The records of one atomic append, and what is known about the attempts to store them. */
final class ConditionalAppend implements KeyOperation {
  private final EncodedAppend encoded;
  private final long startedMs;
  private final CompletableFuture<Appended> result;

  /** Whether an attempt ended without a definite response. It is never reset. */
  private boolean mayBeStored;

  /** Whether it needs a batch of its own, to find out whether an error concerns it. */
  private boolean isolated;

  ConditionalAppend(EncodedAppend encoded, long nowMs, CompletableFuture<Appended> result) {
    this.encoded = encoded;
    this.startedMs = nowMs;
    this.result = result;
  }

  @Override
  public ByteBuffer key() {
    return encoded.key();
  }

  @Override
  public long startedMs() {
    return startedMs;
  }

  int recordCount() {
    return encoded.records().size();
  }

  long sizeInBytes() {
    return encoded.sizeInBytes();
  }

  void writeTo(BatchBuilder batch) {
    encoded.records().forEach(record -> batch.append(startedMs, record));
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
    result.complete(new Appended(encoded.expected() + recordCount(), partition, offset));
  }

  /** Fails the append, or returns the query that reveals whether it conflicts with itself. */
  Optional<KeyOperation> onConflict(long lastSequence) {
    long expected = encoded.expected();
    if (mayBeStored && lastSequence > expected) {
      KeyQuery first = new KeyQuery(expected + 1, expected + 1, 1, false);
      return Optional.of(new PendingQuery<>(key(), startedMs, first, this::onWinner, this::fail));
    }
    // A key that is behind can still reach the expected number before a delayed attempt arrives.
    fail(new SequenceConflictException(expected, lastSequence));
    return Optional.empty();
  }

  private void onWinner(KeyQuery.Found found) {
    if (found.records().isEmpty()) {
      fail(new IllegalStateException("the conflicting record is erased or lost"));
      return;
    }
    Stored<byte[]> winner = found.records().get(0);
    if (encoded.beginsWith(winner.headers())) {
      onStored(winner.partition(), winner.offset());
    } else {
      result.completeExceptionally(
          new SequenceConflictException(encoded.expected(), found.lastSequence()));
    }
  }

  @Override
  public void fail(Throwable cause) {
    result.completeExceptionally(mayBeStored ? new UnknownOutcomeException(cause) : cause);
  }
}
