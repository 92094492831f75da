package dev.ritsem.broker.liveness.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerActor.Ask;
import dev.ritsem.broker.metadata.controller.ControllerMessage;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Passes messages to the controller on any node, and keeps the newest ones while there is none. A
 * client's request may be large, so it is kept only as long as its sender is sure to count it.
 */
final class ControllerForwarder {
  /** Older messages are dropped, and their senders time out. */
  static final int WAITING_MAX = 1_000;

  private final ActorContext<ControllerMessage> context;

  /** By the order of their arrival. */
  private final NavigableMap<Long, ControllerMessage> waiting = new TreeMap<>();

  private long arrivals;
  private @Nullable ActorRef<ControllerMessage> controller;

  /** The controller has moved; null while there is none. Never leaves the node. */
  record Moved(@Nullable ActorRef<ControllerMessage> controller) implements ControllerMessage {}

  /** The time of a client's request has passed. Never leaves the node. */
  private record Overdue(long arrival) implements ControllerMessage {}

  private ControllerForwarder(ActorContext<ControllerMessage> context) {
    this.context = context;
  }

  static Behavior<ControllerMessage> create() {
    return Behaviors.setup(
        context -> Behaviors.receiveMessage(new ControllerForwarder(context)::receive));
  }

  private Behavior<ControllerMessage> receive(ControllerMessage message) {
    if (message instanceof Moved moved) {
      onMoved(moved);
    } else if (message instanceof Overdue overdue) {
      onOverdue(overdue);
    } else if (controller != null) {
      controller.tell(message);
    } else {
      keep(message);
    }
    return Behaviors.same();
  }

  private void onMoved(Moved moved) {
    controller = moved.controller();
    if (controller != null) {
      waiting.values().forEach(controller::tell);
      waiting.clear();
    }
  }

  private void onOverdue(Overdue overdue) {
    if (waiting.remove(overdue.arrival()) instanceof Ask<?> ask) {
      ask.refuse(ErrorCode.REQUEST_TIMED_OUT, "There is no controller; nothing was changed.");
    }
  }

  private void keep(ControllerMessage message) {
    waiting.put(++arrivals, message);
    if (message instanceof Ask<?> ask && ask.waitsForTurn()) {
      context.scheduleOnce(Controller.DEFAULT_TIMEOUT, context.getSelf(), new Overdue(arrivals));
    }
    if (waiting.size() > WAITING_MAX) {
      waiting.pollFirstEntry();
    }
  }
}
