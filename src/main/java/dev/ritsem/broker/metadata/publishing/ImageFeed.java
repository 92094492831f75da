package dev.ritsem.broker.metadata.publishing;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The actor that serves image fetches of brokers, on the controller's node. A fetch without new
 * events waits, at most one per broker, so an idle cluster sends no messages.
 */
public final class ImageFeed extends AbstractBehavior<ImageFeed.Command> {
  public sealed interface Command {}

  /** The controller has recovered with this image. */
  public record Recovered(ClusterImage image) implements Command {}

  /** The controller has committed these events, which led to this image. */
  public record Committed(List<MetadataEvent> events, ClusterImage after) implements Command {}

  /** A broker fetches new events. */
  public record FetchReceived(ImageFetchRequest request) implements Command {}

  private final ImageFeedCore core = new ImageFeedCore(ImageFeedCore.KEPT_BYTES_MAX);
  private final Map<BrokerId, ImageFetchRequest> pending = new HashMap<>();

  public static Behavior<Command> create() {
    return Behaviors.setup(ImageFeed::new);
  }

  private ImageFeed(ActorContext<Command> context) {
    super(context);
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Recovered.class, this::onRecovered)
        .onMessage(Committed.class, this::onCommitted)
        .onMessage(FetchReceived.class, this::onFetchReceived)
        .build();
  }

  private Behavior<Command> onRecovered(Recovered command) {
    core.recovered(command.image());
    return answerPending();
  }

  private Behavior<Command> onCommitted(Committed command) {
    core.committed(command.events(), command.after());
    return answerPending();
  }

  private Behavior<Command> onFetchReceived(FetchReceived command) {
    ImageFetchRequest request = command.request();
    pending.remove(request.broker());
    core.answer(request)
        .ifPresentOrElse(
            part -> request.replyTo().tell(part), () -> pending.put(request.broker(), request));
    return this;
  }

  private Behavior<Command> answerPending() {
    List<ImageFetchRequest> requests = List.copyOf(pending.values());
    pending.clear();
    requests.forEach(request -> onFetchReceived(new FetchReceived(request)));
    return this;
  }
}
