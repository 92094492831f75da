package dev.ritsem.broker.replication.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.broker.replication.TestLoops;
import dev.ritsem.testing.TestActors;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ActorDispatchersTest {
  /** Akka gives a dispatcher's executor up as soon as its last actor has stopped. */
  private static final Config IMPATIENT =
      ConfigFactory.parseMap(
          Map.of(
              "ritsem.event-loop-1.shutdown-timeout", "1ms",
              "akka.jvm-exit-on-fatal-error", "off"));

  @RegisterExtension
  @Order(1)
  final TestLoops loops = TestLoops.of(2);

  @RegisterExtension
  @Order(2)
  final TestActors actors =
      TestActors.with(IMPATIENT.withFallback(ActorDispatchers.config(2, 1)), loops.setup());

  @Test
  void thePoolOfSeveralLogDirectoriesIsLargerThanTheShareOfOne() {
    String size = ActorDispatchers.BLOCKING_IO + ".thread-pool-executor.fixed-pool-size";

    assertThat(ActorDispatchers.config(1, 10, 1).getInt(size)).isEqualTo(10);
    assertThat(ActorDispatchers.config(1, 10, 2).getInt(size)).isEqualTo(30);
    assertThat(
            ActorDispatchers.config(1, 10, 2)
                .getConfig(ActorDispatchers.BLOCKING_READS)
                .getInt("thread-pool-executor.fixed-pool-size"))
        .isEqualTo(30);
  }

  @Test
  void anActorRunsOnTheLoopThatItsDispatcherNames() {
    TestProbe<String> threads = actors.probe(String.class);
    for (int loop = 0; loop < 2; loop++) {
      reporter(loop, "on-" + loop, threads.ref()).tell("which thread?");
      assertThat(threads.receiveMessage()).isEqualTo("test-loop-" + loop);
    }
  }

  @Test
  void messagesFromALoopToItsActorsAreProcessedAfterTheCurrentTaskOnTheSameThread()
      throws Exception {
    TestProbe<String> unused = actors.probe(String.class);
    List<String> order = new ArrayList<>();
    ActorRef<String> actor =
        actors.spawn(
            Behaviors.receiveMessage(text -> {
              order.add(text + " on " + Thread.currentThread().getName());
              unused.ref().tell(text);
              return Behaviors.same();
            }),
            "same-thread",
            ActorDispatchers.eventLoop(0));

    loops
        .loop(0)
        .submit(() -> {
          actor.tell("told");
          order.add("task ends on " + Thread.currentThread().getName());
        })
        .get(60, TimeUnit.SECONDS);
    unused.receiveMessage();

    assertThat(order).containsExactly("task ends on test-loop-0", "told on test-loop-0");
  }

  @Test
  void aLoopContinuesAfterTheLastActorOfItsDispatcher() {
    TestProbe<String> threads = actors.probe(String.class);
    for (int i = 0; i < 50; i++) {
      ActorRef<String> only = reporter(1, "only-" + i, threads.ref());
      only.tell("are you there?");
      assertThat(threads.receiveMessage()).isEqualTo("test-loop-1");
      actors.kit().stop(only);
    }
    assertThat(loops.loop(1).isShutdown()).isFalse();
  }

  @Test
  void anErrorThatNobodyCanHandleEndsTheActorSystem() throws Exception {
    ActorRef<String> actor =
        actors.spawn(
            Behaviors.receiveMessage(text -> {
              throw new OutOfMemoryError(text);
            }),
            "without-memory",
            ActorDispatchers.eventLoop(0));

    actor.tell("no direct buffer is left");

    actors.kit().system().getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  private ActorRef<String> reporter(int loop, String name, ActorRef<String> threads) {
    return actors.spawn(
        Behaviors.receiveMessage(text -> {
          threads.tell(Thread.currentThread().getName());
          return Behaviors.same();
        }),
        name,
        ActorDispatchers.eventLoop(loop));
  }
}
