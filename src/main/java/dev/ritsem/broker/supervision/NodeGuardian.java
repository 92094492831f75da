package dev.ritsem.broker.supervision;

import akka.actor.ActorIdentity;
import akka.actor.Identify;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.util.function.Consumer;

/** Watches the actors without which a node cannot work, and reports each stop, also its own. */
final class NodeGuardian extends AbstractBehavior<NodeGuardian.Command> {
  static final String NAME = "node-guardian";

  sealed interface Command {}

  record Watch(ActorRef<?> actor) implements Command {}

  record WatchAll(String path) implements Command {}

  record Release(ActorRef<?> actor) implements Command {}

  private record Found(ActorIdentity identity) implements Command {}

  private final Consumer<String> onStop;

  private NodeGuardian(ActorContext<Command> context, Consumer<String> onStop) {
    super(context);
    this.onStop = onStop;
  }

  static Behavior<Command> create(Consumer<String> onStop) {
    return Behaviors.setup(context -> new NodeGuardian(context, onStop));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Watch.class, this::onWatch)
        .onMessage(WatchAll.class, this::onWatchAll)
        .onMessage(Found.class, this::onFound)
        .onMessage(Release.class, this::onRelease)
        .onSignal(Terminated.class, signal -> stopped(signal.getRef()))
        .onSignal(PostStop.class, signal -> stopped(getContext().getSelf()))
        .build();
  }

  private Behavior<Command> onWatch(Watch watch) {
    getContext().watch(watch.actor());
    return this;
  }

  private Behavior<Command> onWatchAll(WatchAll all) {
    ActorRef<ActorIdentity> replyTo = getContext().messageAdapter(ActorIdentity.class, Found::new);
    Adapter.toClassic(getContext().getSystem())
        .actorSelection(all.path())
        .tell(new Identify(all.path()), Adapter.toClassic(replyTo));
    return this;
  }

  private Behavior<Command> onFound(Found found) {
    found.identity().getActorRef().ifPresent(actor -> Adapter.watch(getContext(), actor));
    return this;
  }

  private Behavior<Command> onRelease(Release release) {
    getContext().unwatch(release.actor());
    return this;
  }

  private Behavior<Command> stopped(ActorRef<?> actor) {
    onStop.accept(actor.path().toStringWithoutAddress().replaceFirst("^/system/", ""));
    return this;
  }
}
