package dev.ritsem.broker.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.broker.replication.TestLoops;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.testing.TestActors;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Errors that Akka takes as fatal. */
class ErrorContainmentTest {
  @RegisterExtension
  @Order(1)
  final TestLoops loops = TestLoops.of(1);

  @RegisterExtension
  @Order(2)
  final TestActors actors = TestActors.with(ActorDispatchers.config(1, 1), loops.setup());

  @Test
  void anErrorStopsOneActorAndItsParentLearnsTheCause() {
    for (Error error :
        new Error[] {
          new StackOverflowError("deep"),
          new OutOfMemoryError("Requested array size exceeds VM limit"),
          new NoClassDefFoundError("missing"),
          new AssertionError("broken")
        }) {
      TestProbe<Throwable> causes = actors.probe(Throwable.class);
      ActorRef<Error> parent =
          actors.spawn(
              parent(causes.ref()),
              "parent-of-" + error.getClass().getSimpleName(),
              ActorDispatchers.eventLoop(0));

      parent.tell(error);

      Throwable cause = causes.receiveMessage();
      assertThat(cause instanceof Error ? cause : cause.getCause()).isSameAs(error);
    }
    assertThat(actors.kit().system().getWhenTerminated().toCompletableFuture()).isNotDone();
  }

  private static Behavior<Error> parent(ActorRef<Throwable> causes) {
    return Behaviors.setup(context -> {
      ActorRef<Error> child =
          context.spawn(
              ErrorContainment.of(
                  Behaviors.<Error>receiveMessage(error -> {
                    throw error;
                  })),
              "child",
              ActorDispatchers.eventLoop(0));
      context.watch(child);
      return Behaviors.receive(Error.class)
          .onMessage(
              Error.class,
              error -> {
                child.tell(error);
                return Behaviors.same();
              })
          .onSignal(
              ChildFailed.class,
              failed -> {
                causes.tell(failed.getCause());
                return Behaviors.same();
              })
          .build();
    });
  }
}
