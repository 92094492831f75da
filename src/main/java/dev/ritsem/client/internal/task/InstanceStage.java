package dev.ritsem.client.internal.task;

import akka.stream.Attributes;
import dev.ritsem.client.internal.CoreStage;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.List;
import java.util.SplittableRandom;

/** The shell of one of the cores of an application instance. */
abstract class InstanceStage<C extends ClientCore> extends CoreStage<C> {
  final InstanceContext instance;

  InstanceStage(InstanceContext instance) {
    super(instance.config());
    this.instance = instance;
  }

  abstract C createCore(CoreFactory cores);

  @Override
  protected final C createCore(List<BrokerAddress> bootstrap) {
    return createCore(
        new CoreFactory(
            instance.config(), instance.blueprint().topics(), bootstrap, new SplittableRandom()));
  }

  final void start(Attributes attributes) {
    start(instance.materializer(), attributes);
  }
}
