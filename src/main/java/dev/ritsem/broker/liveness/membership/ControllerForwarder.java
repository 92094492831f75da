package dev.ritsem.broker.liveness.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.broker.metadata.controller.ControllerMessage;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Passes messages to the controller on any node, and keeps the newest ones while there is none. */
final class ControllerForwarder {
  /** Older messages are dropped, and their senders time out. */
  static final int WAITING_MAX = 1_000;

  private final Queue<ControllerMessage> waiting = new ArrayDeque<>();
  private @Nullable ActorRef<ControllerMessage> controller;

  /** The controller has moved; null while there is none. Never leaves the node. */
  record Moved(@Nullable ActorRef<ControllerMessage> controller) implements ControllerMessage {}

  private ControllerForwarder() {}

  static Behavior<ControllerMessage> create() {
    return Behaviors.setup(context -> Behaviors.receiveMessage(new ControllerForwarder()::receive));
  }

  private Behavior<ControllerMessage> receive(ControllerMessage message) {
    if (message instanceof Moved moved) {
      controller = moved.controller();
    } else {
      waiting.add(message);
    }
    ActorRef<ControllerMessage> target = controller;
    if (target != null) {
      waiting.forEach(target::tell);
      waiting.clear();
    } else if (waiting.size() > WAITING_MAX) {
      waiting.remove();
    }
    return Behaviors.same();
  }
}
