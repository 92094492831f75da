package dev.ritsem.broker.replication.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.testing.TestActors;
import dev.ritsem.wire.transport.EventLoops;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A real event loop on which one request gives many actors slow work, such as a roll. */
@Timeout(60)
class BusyLoopTest {
  private static final int SLOW_ACTORS = 100;
  private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** Ten fill a turn. */
  private static final int AHEAD_MAX = 25;

  private final EventLoops loops = EventLoops.of(1);

  @RegisterExtension
  @Order(1)
  final AfterEachCallback closing =
      context -> loops.close(Duration.ofSeconds(5)).toCompletableFuture().get();

  @RegisterExtension
  @Order(2)
  final TestActors actors =
      TestActors.with(
          ActorDispatchers.config(1, 1),
          new EventLoopsSetup(loops.executors(), loops.executors().get(0)));

  private final CountDownLatch unfinished = new CountDownLatch(SLOW_ACTORS);
  private final CompletableFuture<Long> ahead = new CompletableFuture<>();

  @Test
  void theTaskOfAConnectionDoesNotWaitForAllActors() throws Exception {
    behindSlowActors(() -> loops.executors().get(0).execute(this::countAhead));

    assertThat(ahead.get()).isLessThan(AHEAD_MAX);
  }

  @Test
  void anotherActorDoesNotWaitForAllOfThem() throws Exception {
    ActorRef<Runnable> other = spawn("other");

    behindSlowActors(() -> other.tell(this::countAhead));

    assertThat(ahead.get()).isLessThan(AHEAD_MAX);
  }

  @Test
  void anActorAmidABurstDoesNotWaitForThoseWithAnotherPrefix() throws Exception {
    ActorRef<Runnable> other = spawn("other");
    List<ActorRef<Runnable>> slow = spawnSlow();

    loops
        .executors()
        .get(0)
        .execute(() -> {
          slow.subList(0, SLOW_ACTORS / 2).forEach(actor -> actor.tell(this::work));
          other.tell(this::countAhead);
          slow.subList(SLOW_ACTORS / 2, SLOW_ACTORS).forEach(actor -> actor.tell(this::work));
        });

    unfinished.await();
    assertThat(ahead.get()).isLessThan(AHEAD_MAX);
  }

  /** Each of the slow actors has ten slow messages. */
  @Test
  @Tag("pre-merge")
  void anActorBetweenTwoBurstsDoesNotWaitForWholeMailboxes() throws Exception {
    ActorRef<Runnable> other = spawn("other");
    List<ActorRef<Runnable>> slow = spawnSlow().subList(0, SLOW_ACTORS / 2);
    int messages = 10 * slow.size();
    CountDownLatch left = new CountDownLatch(messages);
    Runnable message =
        () -> {
          work();
          left.countDown();
        };

    loops
        .executors()
        .get(0)
        .execute(() -> {
          for (int i = 0; i < 10; i++) {
            slow.subList(0, 30).forEach(actor -> actor.tell(message));
            other.tell(() -> ahead.complete(messages - left.getCount()));
            slow.subList(30, slow.size()).forEach(actor -> actor.tell(message));
          }
        });

    left.await();
    assertThat(ahead.get()).isLessThanOrEqualTo(2 * slow.size());
  }

  @Test
  void tasksOfTheDispatcherKeepTheirOrder() throws Exception {
    Executor dispatcher = actors.system().dispatchers().lookup(ActorDispatchers.eventLoop(0));
    List<Integer> numbers = List.of(1, 2, 3, 4);
    Queue<Integer> order = new ConcurrentLinkedQueue<>();

    behindSlowActors(() -> {
      numbers.forEach(number -> dispatcher.execute(() -> order.add(number)));
      dispatcher.execute(this::countAhead);
    });

    ahead.get();
    assertThat(order).containsExactlyElementsOf(numbers);
  }

  /** Returns when all slow actors are done. */
  private void behindSlowActors(Runnable queueing) throws Exception {
    List<ActorRef<Runnable>> slow = spawnSlow();
    loops
        .executors()
        .get(0)
        .execute(() -> {
          slow.forEach(actor -> actor.tell(this::work));
          queueing.run();
        });
    unfinished.await();
  }

  private List<ActorRef<Runnable>> spawnSlow() {
    return IntStream.range(0, SLOW_ACTORS).mapToObj(i -> spawn("slow-" + i)).toList();
  }

  private void work() {
    long endNanos = SystemClock.INSTANCE.nanoTime() + WORK_NANOS;
    while (SystemClock.INSTANCE.nanoTime() - endNanos < 0) {
      Thread.onSpinWait();
    }
    unfinished.countDown();
  }

  private void countAhead() {
    ahead.complete(SLOW_ACTORS - unfinished.getCount());
  }

  /** Returns an actor that has started. */
  private ActorRef<Runnable> spawn(String name) {
    ActorRef<Runnable> actor =
        actors.spawn(
            Behaviors.receiveMessage(task -> {
              task.run();
              return Behaviors.same();
            }),
            name,
            ActorDispatchers.eventLoop(0));
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    actor.tell(() -> started.complete(true));
    started.join();
    return actor;
  }
}
