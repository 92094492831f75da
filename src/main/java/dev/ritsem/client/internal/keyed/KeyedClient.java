package dev.ritsem.client.internal.keyed;

import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.Done;
import akka.actor.ClassicActorSystemProvider;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.calls.KeySequences;
import dev.ritsem.client.KeyedTopic.Appended;
import dev.ritsem.client.KeyedTopic.Entry;
import dev.ritsem.client.ProducerKeys;
import dev.ritsem.client.UnknownOutcomeException;
import dev.ritsem.client.internal.StageCalls;
import dev.ritsem.client.internal.sink.ProducerConfig;
import dev.ritsem.model.Clock;
import dev.ritsem.model.CompletionCause;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.producer.BufferExhaustedException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** The thread-safe handle of a running {@link KeyedCore}. It bounds the memory of open calls. */
public final class KeyedClient {
  /** The approximate heap size of a query or record, without its bytes. */
  private static final int OVERHEAD_BYTES = 512;

  private final StageCalls<KeyedCore> calls;
  private final CompletionStage<Done> ended;
  private final Clock clock;
  private final long bytesMax;

  /** Counted here and not in the core, so that the bound includes the stage's mailbox. */
  private final AtomicLong bytesInUse = new AtomicLong();

  /** The stage failed or its actor system terminated, possibly with requests in flight. */
  private static final class AbortedException extends KafkaException {
    private static final long serialVersionUID = 1L;

    AbortedException(Throwable cause) {
      super("the client has stopped: " + cause.getMessage(), cause);
    }
  }

  public KeyedClient(String topic, ProducerConfig<?, ?> config, ClassicActorSystemProvider system) {
    var running =
        Source.fromGraph(new KeyedStage(topic, config))
            .toMat(Sink.ignore(), Keep.both())
            .run(system);
    this.clock = config.client().clock();
    this.bytesMax = config.client().get(ProducerKeys.BUFFER_MEMORY);
    this.calls = running.first();
    this.ended =
        running
            .second()
            .whenComplete(
                (done, failure) ->
                    calls.end(
                        failure == null ? KeyedCore.closed() : new AbortedException(failure)));
  }

  public CompletionStage<Appended> append(byte[] key, long expected, List<Entry<byte[]>> entries) {
    if (expected < 0) {
      throw new IllegalArgumentException("the expected sequence number is negative: " + expected);
    }
    if (entries.isEmpty() || entries.size() > KeySequences.BATCH_RECORDS_MAX) {
      throw new IllegalArgumentException(
          "an append must have 1 to %d records, but has %d"
              .formatted(KeySequences.BATCH_RECORDS_MAX, entries.size()));
    }
    long bytes = 0;
    for (Entry<byte[]> entry : entries) {
      bytes += OVERHEAD_BYTES + key.length + length(entry.value());
      for (Header header : entry.headers()) {
        bytes += header.key().length() + length(header.value());
      }
    }
    return this.<Appended>call(
            bytes, (core, result) -> core.append(key, expected, entries, clock.nowMs(), result))
        .exceptionallyCompose(
            failure ->
                failedFuture(
                    CompletionCause.of(failure) instanceof AbortedException aborted
                        ? new UnknownOutcomeException(aborted)
                        : failure));
  }

  private static long length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }

  public <R> CompletionStage<R> query(byte[] key, LeaderQuery<R> query) {
    return call(
        OVERHEAD_BYTES + length(key),
        (core, result) -> core.query(key, query, clock.nowMs(), result));
  }

  private <R> CompletionStage<R> call(
      long bytes, BiConsumer<KeyedCore, CompletableFuture<R>> call) {
    if (bytesInUse.getAndUpdate(used -> used < bytesMax ? used + bytes : used) >= bytesMax) {
      return failedFuture(
          new BufferExhaustedException(
              "open calls occupy all %d bytes of buffer.memory".formatted(bytesMax)));
    }
    // A copy, because cancelling the original would skip the release of the bytes.
    return calls
        .ask(call)
        .whenComplete((result, failure) -> bytesInUse.addAndGet(-bytes))
        .toCompletableFuture()
        .copy();
  }

  /** Completes when all earlier calls have completed. */
  public CompletionStage<Done> close() {
    calls.tell(KeyedCore::close);
    return ended;
  }
}
