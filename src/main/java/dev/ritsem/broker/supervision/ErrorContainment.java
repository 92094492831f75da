package dev.ritsem.broker.supervision;

import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.base.concurrent.HeapExhaustion;
import org.jspecify.annotations.Nullable;

/**
 * Makes errors such as StackOverflowError failures of one actor, as exceptions are. Akka takes them
 * as fatal and ends the actor system, and so the node, whichever client has caused them.
 *
 * @param <T> the actor's messages
 */
final class ErrorContainment<T> extends BehaviorInterceptor<T, T> {
  private final @Nullable String countedAs;

  @SuppressWarnings("unchecked") // The class only selects the messages, and this one selects all.
  private ErrorContainment(@Nullable String countedAs) {
    super((Class<T>) Object.class);
    this.countedAs = countedAs;
  }

  /** The same behavior; an error stops the actor, and its parent is notified. */
  static <T> Behavior<T> of(Behavior<T> behavior) {
    return Behaviors.intercept(() -> new ErrorContainment<>(null), behavior);
  }

  /** The same, and each failure is counted among the node's {@link Restarts}. */
  static <T> Behavior<T> counting(String actor, Behavior<T> behavior) {
    return Behaviors.intercept(() -> new ErrorContainment<>(actor), behavior);
  }

  @Override
  public Behavior<T> aroundStart(TypedActorContext<T> context, PreStartTarget<T> target) {
    try {
      return target.start(context);
    } catch (Throwable fault) {
      throw failure(context, fault);
    }
  }

  @Override
  public Behavior<T> aroundReceive(
      TypedActorContext<T> context, T message, ReceiveTarget<T> target) {
    try {
      return target.apply(context, message);
    } catch (Throwable fault) {
      throw failure(context, fault);
    }
  }

  @Override
  public Behavior<T> aroundSignal(
      TypedActorContext<T> context, Signal signal, SignalTarget<T> target) {
    try {
      return target.apply(context, signal);
    } catch (Throwable fault) {
      throw failure(context, fault);
    }
  }

  private RuntimeException failure(TypedActorContext<T> context, Throwable fault) {
    HeapExhaustion.report(fault);
    if (countedAs != null) {
      SupervisionTree.of(context.asJava().getSystem()).restarts().ofActor(countedAs);
    }
    return fault instanceof RuntimeException unchecked
        ? unchecked
        : new IllegalStateException("the actor failed with " + fault, fault);
  }
}
