package dev.ritsem.client.internal.source;

import akka.Done;
import akka.japi.Pair;
import akka.stream.Attributes;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.SubscriptionWithCancelException;
import akka.stream.stage.AbstractGraphStageWithMaterializedValue;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.OutHandler;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.client.Acknowledgement;
import dev.ritsem.client.ConsumerMetrics;
import dev.ritsem.client.Control;
import dev.ritsem.client.ShareMessage;
import dev.ritsem.client.Subscription;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.CorePump;
import dev.ritsem.client.internal.KafkaClients;
import dev.ritsem.client.internal.SchemaWait;
import dev.ritsem.client.internal.StageCallbacks;
import dev.ritsem.client.internal.StageCalls;
import dev.ritsem.client.internal.TraceContext;
import dev.ritsem.client.internal.metrics.MetricSample;
import dev.ritsem.client.internal.metrics.StreamMetric;
import dev.ritsem.client.internal.share.AcquiredRecord;
import dev.ritsem.client.internal.share.HeldRecord;
import dev.ritsem.client.internal.share.ShareConsumerCore;
import dev.ritsem.client.internal.share.ShareConsumerLimits;
import dev.ritsem.client.serde.SchemaPendingException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.jspecify.annotations.Nullable;

/**
 * The stage of a source that is a member of a share group. It continues after its end until the
 * emitted records are acknowledged, as far as its control asks for that.
 */
public final class ShareStage<K, V>
    extends AbstractGraphStageWithMaterializedValue<SourceShape<ShareMessage<K, V>>, Control> {
  private final Outlet<ShareMessage<K, V>> out = Outlet.create("records");
  private final SourceShape<ShareMessage<K, V>> shape = SourceShape.of(out);
  private final ConsumerConfig<K, V> config;
  private final ShareConsumerLimits limits;

  /**
   * A stage.
   *
   * @throws IllegalArgumentException if a share group cannot have the subscription
   */
  public ShareStage(ConsumerConfig<K, V> config, Subscription subscription) {
    this.config = config;
    this.limits = SharePlans.limits(subscription, config.client());
  }

  @Override
  public SourceShape<ShareMessage<K, V>> shape() {
    return shape;
  }

  @Override
  public Pair<GraphStageLogic, Control> createLogicAndMaterializedValuePair(Attributes attributes) {
    Logic logic = new Logic();
    return new Pair<>(logic, logic.control);
  }

  private final class Logic extends GraphStageLogic implements OutHandler {
    private final ClientConfig settings = config.client();
    private final RecordDeserializer<K, V> reader = new RecordDeserializer<>(config);
    private final SourceControl control =
        new SourceControl(StageCallbacks.create(this, this::onCommand)::invoke);
    private final StageCalls<ShareConsumerCore> calls =
        new StageCalls<>(StageCallbacks.create(this, this::onCall));
    private final SchemaWait schemaWait = new SchemaWait(this, this::onSchemaOutcome);
    private @Nullable CorePump<ShareConsumerCore> pump;
    private @Nullable RuntimeException failure;
    private long delivered;
    private long late;

    Logic() {
      super(shape);
      setHandler(out, this);
    }

    private CorePump<ShareConsumerCore> pump() {
      return Objects.requireNonNull(pump, "the stage has not started");
    }

    @Override
    public void preStart() {
      pump =
          CorePump.open(
              settings,
              materializer().system(),
              bootstrap ->
                  new ShareConsumerCore(
                      bootstrap,
                      limits,
                      Uuid.randomUuid().toString(),
                      new SplittableRandom(),
                      settings.nowMs()),
              StageCallbacks.create(this, this::onSignal));
      pump.addReporter(this::report);
      setKeepGoing(true);
      pump.poll();
    }

    private void onSignal(CorePump.Signal signal) {
      pump().accept(signal);
      proceed();
    }

    private void onCall(Consumer<ShareConsumerCore> call) {
      call.accept(pump().core());
      pump().requestPoll();
    }

    @Override
    public void onPull() {
      if (emit()) {
        return;
      }
      // The stream has taken everything: the core acquires more.
      proceed();
    }

    private void onSchemaOutcome() {
      if (isAvailable(out)) {
        onPull();
      }
    }

    private void proceed() {
      ShareConsumerCore core = pump().core();
      pump().poll();
      if (core.failure() != null) {
        fail(core.failure());
        return;
      }
      if (!isClosed(out) && isAvailable(out)) {
        emit();
      }
      if (core.isDone(settings.nowMs())) {
        completeStage();
      }
    }

    /** Pushes the next record, if there is one. */
    private boolean emit() {
      try {
        // Acquiring records while waiting would use up their delivery attempts.
        return !schemaWait.isPending() && pushNext();
      } catch (RuntimeException e) {
        fail(e);
        return true;
      }
    }

    private boolean pushNext() {
      AcquiredRecord next = pump().core().next(settings.nowMs());
      if (next == null) {
        return false;
      }
      try {
        ConsumerRecord<K, V> record =
            reader.read(next.origin(), next.record(), Optional.of(next.deliveryCount()));
        delivered++;
        push(out, new Message<>(record, next.held(), this::send));
      } catch (SchemaPendingException pending) {
        pump().core().putBack(next);
        pump().arm();
        schemaWait.begin(pending);
      }
      return true;
    }

    private void fail(RuntimeException cause) {
      failure = cause;
      failStage(cause);
    }

    private CompletionStage<Done> send(HeldRecord record, AcknowledgeType type) {
      return calls.ask((core, answer) ->
          core.acknowledge(record, type.id, outcome -> settle(outcome, answer), settings.nowMs()));
    }

    private void settle(@Nullable RuntimeException outcome, CompletableFuture<Done> answer) {
      if (outcome == null) {
        answer.complete(Done.getInstance());
      } else {
        late += outcome instanceof InvalidRecordStateException ? 1 : 0;
        answer.completeExceptionally(KafkaClients.withPublicType(outcome));
      }
    }

    private void onCommand(SourceControl.Command command) {
      switch (command) {
        case SourceControl.AskMetrics ask -> ask.answer().complete(metrics());
        case SourceControl.AskPositions ask -> refuse(ask.answer());
        case SourceControl.Pause pause -> refuse(pause.answer());
        case SourceControl.Resume resume -> refuse(resume.answer());
        case SourceControl.Seek seek -> refuse(seek.answer());
        default -> {
          complete(out);
          end(command);
        }
      }
    }

    private static void refuse(CompletableFuture<?> answer) {
      answer.completeExceptionally(
          new UnsupportedOperationException(
              "share group members do not own partitions or positions"));
    }

    private void end(SourceControl.Command command) {
      ShareConsumerCore core = pump().core();
      if (command instanceof SourceControl.Drain) {
        core.drain(settings.nowMs());
      } else if (command instanceof SourceControl.Stop) {
        core.stop(settings.nowMs());
      } else {
        core.end(settings.nowMs());
      }
      proceed();
    }

    @Override
    public void onDownstreamFinish(Throwable cause) {
      boolean wanted = cause instanceof SubscriptionWithCancelException.NonFailureCancellation;
      end(wanted ? new SourceControl.Stop() : new SourceControl.Shutdown());
    }

    private void report(MetricSample sample) {
      ConsumerMetrics metrics = metrics();
      sample.add(StreamMetric.CONSUMER_RECORDS, metrics.records());
      sample.add(StreamMetric.CONSUMER_BYTES, metrics.bytesFetched());
      sample.add(StreamMetric.CONSUMER_BUFFERED_BYTES, metrics.bytesBuffered());
      sample.add(StreamMetric.COMMITS_LATE, metrics.lateCommits());
    }

    private ConsumerMetrics metrics() {
      ShareConsumerCore core = pump().core();
      long buffered =
          core.ready().stream()
              .mapToLong(ready -> RecordDeserializer.sizeInBytes(ready.record()))
              .sum();
      return new ConsumerMetrics(
          delivered, core.bytesFetched(), core.fetches(), buffered, late, Map.of());
    }

    @Override
    public void postStop() {
      calls.end(
          failure != null
              ? failure
              : new IllegalStateException("the source has terminated and released its records"));
      if (pump == null) {
        // The settings could not be used, for example a missing file with keys.
        control.onShutdown();
        return;
      }
      Callbacks.onComplete(pump.close(pump.core().leave()), (done, broken) -> control.onShutdown());
    }
  }

  /** Sends acknowledgements to the source. */
  @FunctionalInterface
  private interface Sender {
    CompletionStage<Done> send(HeldRecord record, AcknowledgeType type);
  }

  private record Message<K, V>(ConsumerRecord<K, V> record, HeldRecord held, Sender sender)
      implements ShareMessage<K, V>, TraceContext.Carrier {
    @Override
    public @Nullable TraceContext trace() {
      return TraceContext.of(record.headers());
    }

    @Override
    public Acknowledgement accept() {
      return new Decision(held, AcknowledgeType.ACCEPT, sender, trace());
    }

    @Override
    public Acknowledgement release() {
      return new Decision(held, AcknowledgeType.RELEASE, sender, trace());
    }

    @Override
    public Acknowledgement reject() {
      return new Decision(held, AcknowledgeType.REJECT, sender, trace());
    }

    @Override
    public Acknowledgement renew() {
      return new Decision(held, AcknowledgeType.RENEW, sender, trace());
    }

    @Override
    public String toString() {
      return record.toString();
    }
  }

  private record Decision(
      HeldRecord held, AcknowledgeType type, Sender sender, @Nullable TraceContext trace)
      implements Acknowledgement, TraceContext.Carrier {
    @Override
    public TopicPartition partition() {
      return held.partition().topicPartition();
    }

    @Override
    public long offset() {
      return held.offset();
    }

    @Override
    public CompletionStage<Done> send() {
      return sender.send(held, type);
    }

    @Override
    public String toString() {
      return "%s of %s at offset %s".formatted(type, partition(), offset());
    }
  }
}
