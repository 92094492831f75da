package dev.ritsem.multijvm.memory;

import dev.ritsem.multijvm.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Several attackers who repeat a flood. Their connections stay open until it is closed. */
final class Siege implements AutoCloseable {
  private static final int ATTACKERS = 4;

  private final List<Attacker> attackers;
  private final CompletableFuture<Void> ended;
  private final AtomicLong steps = new AtomicLong();
  private volatile boolean goesOn = true;

  Siege(Victim victim, Flood flood) {
    this(victim, flood, ATTACKERS);
  }

  Siege(Victim victim, Flood flood, int threads) {
    this.attackers = Stream.generate(() -> new Attacker(victim)).limit(threads).toList();
    this.ended =
        CompletableFuture.allOf(
            attackers.stream()
                .map(one ->
                    CompletableFuture.runAsync(
                        () -> repeat(flood, one), task -> new Thread(task, "attacker").start()))
                .toArray(CompletableFuture[]::new));
  }

  private void repeat(Flood flood, Attacker attacker) {
    while (goesOn) {
      try {
        flood.step().run(attacker);
        steps.incrementAndGet();
      } catch (IOException closed) {
        // The node defends itself. The next step connects again.
      }
    }
  }

  /** How often the flood was repeated without losing its connection. */
  long steps() {
    return steps.get();
  }

  /** Begins no further step. */
  void pause() {
    goesOn = false;
  }

  /** Throws what an attacker has failed with. */
  @Override
  public void close() {
    pause();
    Deadline.in(Duration.ofMinutes(1))
        .await(
            "the attackers have ended",
            () -> {
              for (Attacker attacker : attackers) {
                attacker.disconnect();
              }
              return ended.isDone();
            });
    ended.join();
  }

  @Override
  public String toString() {
    return "after %s steps; the last response was %.500s"
        .formatted(steps, attackers.get(0).lastResponse());
  }
}
