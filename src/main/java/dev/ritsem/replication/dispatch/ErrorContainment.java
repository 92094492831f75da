package dev.ritsem.replication.dispatch;

import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.model.HeapExhaustion;

/**
 * Makes errors such as StackOverflowError failures of one actor, as exceptions are. Akka takes them
 * as fatal and ends the actor system, and so the node, whichever client has caused them.
 *
 * @param <T> the actor's messages
 */
public final class ErrorContainment<T> extends BehaviorInterceptor<T, T> {
  private ErrorContainment(Class<T> messages) {
    super(messages);
  }

  /** The same behavior; an error stops the actor, and its parent is notified. */
  public static <T> Behavior<T> of(Class<T> messages, Behavior<T> behavior) {
    return Behaviors.intercept(() -> new ErrorContainment<>(messages), behavior);
  }

  // An Error may leave the actor's state unfinished, so the actor must not go on.
  @Override
  public Behavior<T> aroundStart(TypedActorContext<T> context, PreStartTarget<T> target) {
    try {
      return target.start(context);
    } catch (Error error) {
      throw failure(error);
    }
  }

  @Override
  public Behavior<T> aroundReceive(
      TypedActorContext<T> context, T message, ReceiveTarget<T> target) {
    try {
      return target.apply(context, message);
    } catch (Error error) {
      throw failure(error);
    }
  }

  @Override
  public Behavior<T> aroundSignal(
      TypedActorContext<T> context, Signal signal, SignalTarget<T> target) {
    try {
      return target.apply(context, signal);
    } catch (Error error) {
      throw failure(error);
    }
  }

  private static IllegalStateException failure(Error error) {
    HeapExhaustion.report(error);
    return new IllegalStateException("the actor failed with " + error, error);
  }
}
