package dev.ritsem.broker.supervision;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Duration;

/**
 * The policies for a failure of an actor. An actor that has none of the first three stops when it
 * fails, and as a {@linkplain #child child} or a {@linkplain SupervisionTree#spawn top-level actor}
 * it takes its parent along, up to the node.
 *
 * <p>The name that a policy is given appears in {@code ritsem health}.
 */
public final class Supervised {
  /** Without jitter, which Akka would take from a source that a simulation cannot replay. */
  private static final SupervisorStrategy BACKOFF =
      SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(5), 0);

  private Supervised() {}

  /** Goes on with the next message. For actors whose state no failure can leave unfinished. */
  public static <T> Behavior<T> resuming(String name, Behavior<T> behavior) {
    return Behaviors.supervise(ErrorContainment.counting(name, behavior))
        .onFailure(SupervisorStrategy.resume());
  }

  /**
   * Stops the children and starts anew, after a growing pause. For actors that need nothing of
   * their old state, and that ignore the results of work from before.
   */
  public static <T> Behavior<T> restarting(String name, Behavior<T> behavior) {
    return Behaviors.supervise(ErrorContainment.counting(name, behavior)).onFailure(BACKOFF);
  }

  /** Stops. For actors whose parent notices that, and gives the task to a new one. */
  public static <T> Behavior<T> replaceable(String name, Behavior<T> behavior) {
    return ErrorContainment.counting(name, behavior);
  }

  /** Spawns a child without which the parent cannot work: if it stops, the parent fails. */
  public static <T> ActorRef<T> child(ActorContext<?> parent, Behavior<T> behavior, String name) {
    return child(parent, behavior, name, Props.empty());
  }

  /** The same, on a dispatcher. */
  public static <T> ActorRef<T> child(
      ActorContext<?> parent, Behavior<T> behavior, String name, Props props) {
    ActorRef<T> child = parent.spawn(ErrorContainment.of(behavior), name, props);
    parent.watch(child);
    return child;
  }

  /** Spawns a child whose end the parent learns from this message, instead of failing. */
  public static <P, T> ActorRef<T> reportingChild(
      ActorContext<P> parent, Behavior<T> behavior, String name, P onStop) {
    ActorRef<T> child = parent.spawn(ErrorContainment.of(behavior), name);
    parent.watchWith(child, onStop);
    return child;
  }

  /** Stops a {@linkplain #child child} on purpose. */
  public static void stop(ActorContext<?> parent, ActorRef<?> child) {
    parent.unwatch(child);
    parent.stop(child);
  }
}
