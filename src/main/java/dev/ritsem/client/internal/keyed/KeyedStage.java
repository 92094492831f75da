package dev.ritsem.client.internal.keyed;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.Attributes;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.stage.AbstractGraphStageWithMaterializedValue;
import akka.stream.stage.GraphStageLogic;
import dev.ritsem.client.internal.CorePump;
import dev.ritsem.client.internal.StageCallbacks;
import dev.ritsem.client.internal.StageCalls;
import dev.ritsem.client.internal.sink.ProducerConfig;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The stage that runs a {@link KeyedCore}. It emits nothing, and completes when the core is closed.
 */
final class KeyedStage
    extends AbstractGraphStageWithMaterializedValue<SourceShape<NotUsed>, StageCalls<KeyedCore>> {
  private final SourceShape<NotUsed> shape = SourceShape.of(Outlet.create("KeyedTopic.out"));
  private final String topic;
  private final ProducerConfig<?, ?> config;

  KeyedStage(String topic, ProducerConfig<?, ?> config) {
    this.topic = topic;
    this.config = config;
  }

  @Override
  public SourceShape<NotUsed> shape() {
    return shape;
  }

  @Override
  public Pair<GraphStageLogic, StageCalls<KeyedCore>> createLogicAndMaterializedValuePair(
      Attributes attributes) {
    Logic logic = new Logic();
    return Pair.create(
        logic, new StageCalls<KeyedCore>(StageCallbacks.create(logic, logic::onCall)));
  }

  private final class Logic extends GraphStageLogic {
    private @Nullable CorePump<KeyedCore> pump;

    Logic() {
      super(shape);
      setHandler(shape.out(), eagerTerminateOutput());
    }

    @Override
    public void preStart() {
      RandomGenerator random = new SplittableRandom();
      pump =
          CorePump.open(
              config.client(),
              materializer().system(),
              bootstrap -> new KeyedCore(topic, config, bootstrap, random, config.client().nowMs()),
              StageCallbacks.create(this, this::onSignal));
    }

    private void onCall(Consumer<KeyedCore> call) {
      CorePump<KeyedCore> running = Objects.requireNonNull(pump);
      call.accept(running.core());
      running.requestPoll();
    }

    private void onSignal(CorePump.Signal signal) {
      CorePump<KeyedCore> running = Objects.requireNonNull(pump);
      running.accept(signal);
      running.poll();
      if (running.core().isClosed()) {
        completeStage();
      }
    }

    @Override
    public void postStop() {
      if (pump != null) {
        var unused = pump.close(List.of());
      }
    }
  }
}
