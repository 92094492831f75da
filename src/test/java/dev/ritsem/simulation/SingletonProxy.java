package dev.ritsem.simulation;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.japi.function.Function;
import dev.ritsem.broker.metadata.MetadataSerializer;
import dev.ritsem.broker.metadata.controller.ControllerActor.Ask;
import dev.ritsem.broker.metadata.controller.ControllerMessage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.publishing.ImageFetchRequest;
import dev.ritsem.broker.metadata.publishing.ImageTransferPart;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The model of {@code ControllerForwarder} in one process. It carries messages to the presumed
 * controller, and their replies back, over the simulated network.
 */
final class SingletonProxy {
  private final Cluster cluster;
  private final Machine machine;
  private @Nullable ClusterImage outdated;

  private SingletonProxy(BrokerProcess process, @Nullable ClusterImage outdated) {
    this.cluster = process.cluster();
    this.machine = process.machine();
    this.outdated = outdated;
  }

  /**
   * @param outdated the response to the first image fetch, as from a deposed controller; or null
   */
  static Behavior<ControllerMessage> create(
      BrokerProcess process, @Nullable ClusterImage outdated) {
    SingletonProxy proxy = new SingletonProxy(process, outdated);
    return Behaviors.receiveMessage(message -> {
      if (message instanceof ImageFetchRequest fetch) {
        proxy.fetch(fetch);
      } else if (message instanceof Ask<?> ask) {
        proxy.ask(ask);
      } else {
        proxy.tell(message);
      }
      return Behaviors.same();
    });
  }

  private void tell(ControllerMessage message) {
    cluster.ask(
        machine,
        cluster.membership().presumedController(),
        (there, reply) -> there.control().singleton().tell(message),
        never -> {});
  }

  private <R> void ask(Ask<R> ask) {
    send(replyTo -> new Ask<>(ask.request(), replyTo, ask.client(), ask.account()), ask.replyTo());
  }

  private void fetch(ImageFetchRequest fetch) {
    if (outdated != null) {
      ByteBuffer bytes = ByteBuffer.wrap(new MetadataSerializer().toBinary(outdated));
      fetch
          .replyTo()
          .tell(
              new ImageTransferPart(
                  fetch.number(),
                  ImageTransferPart.WHOLE,
                  outdated.version(),
                  bytes.remaining(),
                  0,
                  bytes));
      outdated = null;
      return;
    }
    send(
        replyTo ->
            new ImageFetchRequest(
                fetch.broker(),
                fetch.number(),
                fetch.version(),
                fetch.transfer(),
                fetch.offset(),
                replyTo),
        fetch.replyTo());
  }

  private <R> void send(Function<ActorRef<R>, ControllerMessage> message, ActorRef<R> replyTo) {
    cluster.<R>ask(
        machine,
        cluster.membership().presumedController(),
        (there, reply) -> there.control().singleton().ask(message, reply),
        replyTo::tell);
  }
}
