package dev.ritsem.client.internal.sink;

import akka.Done;
import akka.japi.Pair;
import akka.stream.AbruptStageTerminationException;
import akka.stream.Attributes;
import akka.stream.Inlet;
import akka.stream.SinkShape;
import akka.stream.stage.AbstractGraphStageWithMaterializedValue;
import akka.stream.stage.GraphStageLogic;
import dev.ritsem.base.concurrent.Callbacks;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** The stage of {@link dev.ritsem.client.Producer#sink}. */
public final class ProducerSinkStage<K, V>
    extends AbstractGraphStageWithMaterializedValue<
        SinkShape<ProducerRecord<K, V>>, CompletionStage<Done>> {
  private final Inlet<ProducerRecord<K, V>> in = Inlet.create("records");
  private final SinkShape<ProducerRecord<K, V>> shape = SinkShape.of(in);
  private final ProducerConfig<K, V> config;

  public ProducerSinkStage(ProducerConfig<K, V> config) {
    this.config = config;
  }

  @Override
  public SinkShape<ProducerRecord<K, V>> shape() {
    return shape;
  }

  @Override
  public Pair<GraphStageLogic, CompletionStage<Done>> createLogicAndMaterializedValuePair(
      Attributes attributes) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    return new Pair<>(new Logic(done), done);
  }

  private final class Logic extends ProducingLogic<K, V, ProducerRecord<K, V>> {
    private final CompletableFuture<Done> done;
    private boolean completed;
    private @Nullable Throwable failure;

    Logic(CompletableFuture<Done> done) {
      super(shape, in, config);
      this.done = done;
    }

    @Override
    int recordCount(ProducerRecord<K, V> element) {
      return 1;
    }

    @Override
    ProducerRecord<K, V> record(ProducerRecord<K, V> element, int index) {
      return element;
    }

    @Override
    void complete() {
      completed = true;
    }

    @Override
    void onFailure(Throwable cause) {
      failure = cause;
    }

    @Override
    public void postStop() {
      Throwable cause = failure != null ? failure : new AbruptStageTerminationException(this);
      Callbacks.onComplete(
          closeTransport(),
          (closed, broken) -> {
            if (completed) {
              done.complete(Done.getInstance());
            } else {
              done.completeExceptionally(cause);
            }
          });
    }
  }
}
