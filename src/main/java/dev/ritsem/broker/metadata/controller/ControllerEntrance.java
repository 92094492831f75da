package dev.ritsem.broker.metadata.controller;

import akka.actor.Cancellable;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.PeriodicTask;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.metadata.controller.ControllerActor.Ask;
import dev.ritsem.broker.metadata.controller.ControllerActor.BrokerArrived;
import dev.ritsem.broker.metadata.controller.ControllerActor.ClientArrived;
import dev.ritsem.broker.metadata.controller.ControllerActor.Command;
import dev.ritsem.broker.metadata.controller.ControllerActor.DropOverdue;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The way of clients' requests and brokers' repetitions to a {@link ControllerActor}, around its
 * mailbox and its stash. These do not count bytes, and a busy controller would collect there what
 * all nodes send. Thread-safe.
 */
public final class ControllerEntrance {
  final WaitingClientAsks waiting =
      new WaitingClientAsks(OperationLimit.CONTROLLER_REQUESTS.bytes());

  /**
   * A broker's repetition takes the place of the request that it has given up. Otherwise a slow
   * controller would fall ever further behind, and respond only to requests that have timed out.
   */
  private final Map<BrokerId, Repeated> newest = new ConcurrentHashMap<>();

  private final AtomicLong arrivals = new AtomicLong();

  /** A request, and the number of the first one that it has replaced, or else its own. */
  private record Repeated(Ask<?> ask, long place) {}

  /** Sends a command to the controller of this entrance. Measures a client's request first. */
  public void pass(Command command, ActorRef<Command> controller) {
    if (!(command instanceof Ask<?> ask)) {
      controller.tell(command);
    } else if (!ask.waitsForTurn()) {
      controller.tell(ask.request().repeatingSender().map(one -> keep(one, ask)).orElse(ask));
    } else if (enter(ask)) {
      controller.tell(new ClientArrived());
    }
  }

  private Command keep(BrokerId sender, Ask<?> ask) {
    long number = arrivals.incrementAndGet();
    newest.merge(
        sender, new Repeated(ask, number), (earlier, next) -> new Repeated(ask, earlier.place()));
    // Also for a repetition, because a restart of the controller may have dropped the first.
    return new BrokerArrived(sender, number);
  }

  /** Null if the request that has arrived, or a repetition of it, has had its turn. */
  @Nullable Ask<?> takeNewest(BrokerArrived arrived) {
    Repeated repeated = newest.get(arrived.sender());
    if (repeated == null || repeated.place() > arrived.number()) {
      return null;
    }
    // Only the controller removes, and a repetition meanwhile keeps the place.
    return Objects.requireNonNull(newest.remove(arrived.sender())).ask();
  }

  /** Lets a request wait for its turn, or refuses it and returns false. */
  boolean enter(Ask<?> ask) {
    if (waiting.tryAdd(ask)) {
      return true;
    }
    String why = "Too many requests of clients wait for the controller; try again later.";
    ask.refuse(ErrorCode.THROTTLING_QUOTA_EXCEEDED, why);
    return false;
  }

  /**
   * Sends {@link DropOverdue} regularly, and drops overdue requests before it can be stashed. After
   * an outage of the journal, several of these in a row would also drop the requests that have just
   * arrived.
   */
  Behavior<Command> droppingOverdue(Behavior<Command> controller) {
    return Behaviors.intercept(OverdueDropper::new, controller);
  }

  private final class OverdueDropper extends BehaviorInterceptor<Command, Command> {
    /** No timer of the actor, because Akka cancels those whenever the journal fails. */
    private @Nullable Cancellable ticks;

    OverdueDropper() {
      super(Command.class);
    }

    @Override
    public Behavior<Command> aroundStart(
        TypedActorContext<Command> context, PreStartTarget<Command> target) {
      Behavior<Command> started = target.start(context);
      ActorRef<Command> self = context.asJava().getSelf();
      ActorSystem<?> system = context.asJava().getSystem();
      ticks =
          system
              .scheduler()
              .scheduleWithFixedDelay(
                  Controller.DEFAULT_TIMEOUT,
                  Controller.DEFAULT_TIMEOUT,
                  PeriodicTask.of("drop overdue requests", () -> self.tell(new DropOverdue())),
                  system.executionContext());
      return started;
    }

    @Override
    public Behavior<Command> aroundSignal(
        TypedActorContext<Command> context, Signal signal, SignalTarget<Command> target) {
      if (ticks != null && (signal instanceof PostStop || signal instanceof PreRestart)) {
        ticks.cancel();
      }
      return target.apply(context, signal);
    }

    @Override
    public Behavior<Command> aroundReceive(
        TypedActorContext<Command> context, Command command, ReceiveTarget<Command> target) {
      if (command instanceof DropOverdue) {
        String why = "The controller was too busy for this request; nothing was changed.";
        waiting.removeOverdue().forEach(ask -> ask.refuse(ErrorCode.REQUEST_TIMED_OUT, why));
      }
      return target.apply(context, command);
    }
  }
}
