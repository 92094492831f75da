package dev.ritsem.client.internal.keyed;

import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.Done;
import akka.actor.ClassicActorSystemProvider;
import akka.stream.Attributes;
import akka.stream.Materializer;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.KeyedTopic.Appended;
import dev.ritsem.client.KeyedTopic.Entry;
import dev.ritsem.client.UnknownOutcomeException;
import dev.ritsem.client.internal.CoreStage;
import dev.ritsem.client.internal.StageCalls;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.client.internal.sink.ProducerConfig;
import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.transport.BrokerAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.producer.BufferExhaustedException;
import org.apache.kafka.common.KafkaException;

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

  /** Append IDs must differ between clients, even if they start at the same instant. */
  private final AtomicLong appendIds = new AtomicLong(new SecureRandom().nextLong());

  /** The stage failed or its actor system terminated, possibly with requests in flight. */
  private static final class AbortedException extends KafkaException {
    private static final long serialVersionUID = 1L;

    AbortedException(Throwable cause) {
      super("the client has stopped: " + cause.getMessage(), cause);
    }
  }

  private static final class Shell extends CoreStage<KeyedCore> {
    private final String topic;
    private final ProducerConfig<?, ?> config;

    Shell(String topic, ProducerConfig<?, ?> config) {
      super(config.client());
      this.topic = topic;
      this.config = config;
    }

    @Override
    protected KeyedCore createCore(List<BrokerAddress> bootstrap) {
      return new KeyedCore(topic, config, bootstrap, new SplittableRandom(), nowMs());
    }

    @Override
    protected void afterPoll(KeyedCore core) {
      if (core.isClosed()) {
        stop(null);
      }
    }
  }

  public KeyedClient(String topic, ProducerConfig<?, ?> config, ClassicActorSystemProvider system) {
    Shell shell = new Shell(topic, config);
    shell.start(Materializer.matFromSystem(system), Attributes.name("keyed-topic"));
    this.clock = config.client().clock();
    this.bytesMax = config.client().get(ProducerKeys.BUFFER_MEMORY);
    this.calls = shell.calls();
    this.ended =
        shell
            .ended()
            .whenComplete((done, failure) ->
                calls.end(failure == null ? KeyedCore.closed() : new AbortedException(failure)));
  }

  public CompletionStage<Appended> append(byte[] key, long expected, List<Entry<byte[]>> entries) {
    if (entries.isEmpty() || entries.size() > KeySequences.BATCH_RECORDS_MAX) {
      throw new IllegalArgumentException(
          "an append must have 1 to %s records, but has %s"
              .formatted(KeySequences.BATCH_RECORDS_MAX, entries.size()));
    }
    return send(EncodedAppend.of(key, expected, appendIds.getAndIncrement(), entries));
  }

  public CompletionStage<Done> erase(byte[] key, long expected, long to) {
    if (to < 1) {
      throw new IllegalArgumentException("sequence numbers begin at 1, not " + to);
    }
    return send(EncodedAppend.marker(key, expected, appendIds.getAndIncrement(), to))
        .thenApply(stored -> Done.getInstance());
  }

  private CompletionStage<Appended> send(EncodedAppend append) {
    if (append.expected() < 0) {
      throw new IllegalArgumentException(
          "the expected sequence number is negative: " + append.expected());
    }
    return call(
        append.sizeInBytes() + (long) OVERHEAD_BYTES * append.records().size(),
        (core, result) -> core.append(append, clock.nowMs(), result),
        cause -> cause instanceof AbortedException ? new UnknownOutcomeException(cause) : cause);
  }

  public <R> CompletionStage<R> query(byte[] key, LeaderQuery<R> query) {
    return call(
        (long) OVERHEAD_BYTES + key.length,
        (core, result) -> core.query(key, query, clock.nowMs(), result),
        UnaryOperator.identity());
  }

  private <R> CompletionStage<R> call(
      long bytes,
      BiConsumer<KeyedCore, CompletableFuture<R>> call,
      UnaryOperator<Throwable> toFailure) {
    if (bytesInUse.getAndUpdate(used -> used < bytesMax ? used + bytes : used) >= bytesMax) {
      return failedFuture(
          new BufferExhaustedException(
              "open calls occupy all %s bytes of buffer.memory".formatted(bytesMax)));
    }
    // Not a dependent stage, because cancelling that would skip the release of the bytes.
    CompletableFuture<R> outcome = new CompletableFuture<>();
    Callbacks.logFailure(
        calls
            .ask(call)
            .handle((result, failure) -> {
              bytesInUse.addAndGet(-bytes);
              return failure == null
                  ? outcome.complete(result)
                  : outcome.completeExceptionally(
                      new CompletionException(toFailure.apply(CompletionCause.of(failure))));
            }));
    return outcome;
  }

  /** Completes when all earlier calls have completed. */
  public CompletionStage<Done> close() {
    calls.tell(KeyedCore::close);
    return ended;
  }
}
