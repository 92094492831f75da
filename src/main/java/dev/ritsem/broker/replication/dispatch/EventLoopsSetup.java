package dev.ritsem.broker.replication.dispatch;

import akka.Done;
import akka.actor.setup.Setup;
import akka.actor.typed.ActorSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;

/**
 * Provides an actor system with the event loops of the sockets, which {@link
 * EventLoopDispatcherConfigurator} turns into dispatchers. The system never shuts them down: their
 * creator does, after the system has terminated or all of its dispatchers are {@link #unused}.
 */
public final class EventLoopsSetup extends Setup {
  private final List<ExecutorService> loops;
  private final ExecutorService aside;

  /** Dispatchers with actors, or with actors that have just stopped. */
  private int users;

  /** To be completed when there are none. */
  private final List<CompletableFuture<Done>> awaiting = new ArrayList<>();

  /**
   * @param loops each runs its tasks one after the other on one thread; dispatcher {@code n} runs
   *     on loop {@code n}
   * @param aside a separate loop for work that must not wait behind records
   */
  public EventLoopsSetup(List<? extends ExecutorService> loops, ExecutorService aside) {
    if (loops.isEmpty()) {
      throw new IllegalArgumentException("the actor system requires at least one event loop");
    }
    this.loops = List.copyOf(loops);
    this.aside = aside;
  }

  /** The setup of an actor system. */
  public static EventLoopsSetup of(ActorSystem<?> system) {
    return system
        .settings()
        .setup()
        .get(EventLoopsSetup.class)
        .orElseThrow(() ->
            new IllegalStateException("the actor system was started without an EventLoopsSetup"));
  }

  /** Completes when no actor runs on a loop; none may be started there from then on. */
  public synchronized CompletableFuture<Done> unused() {
    CompletableFuture<Done> unused = new CompletableFuture<>();
    awaiting.add(unused);
    tellIfUnused();
    return unused;
  }

  synchronized void use() {
    users++;
  }

  synchronized void giveBack() {
    users--;
    tellIfUnused();
  }

  private void tellIfUnused() {
    if (users == 0) {
      awaiting.forEach(one -> one.complete(Done.getInstance()));
      awaiting.clear();
    }
  }

  ExecutorService loop(int index) {
    return index == EventLoopDispatcherConfigurator.ASIDE ? aside : loops.get(index);
  }
}
