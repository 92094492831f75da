package dev.ritsem.broker.server.handler;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.LongRounds;
import dev.ritsem.broker.server.SlowClients;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Bounds how long one fetch keeps its event loop busy. Records can take long to read, for example
 * if they inflate, and one append can wake thousands of requests. Used on the event loop.
 */
public final class ReadingTurns {
  private static final long READING_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

  /** Far above a turn, so that a busy machine does not make an ordinary topic slow. */
  private static final long SLOW_TOPIC_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final String SLOW_TOPICS = "(slow topics)";

  private final LongRounds rounds;
  private final Clock clock;
  private final Connection connection;
  private final @Nullable ReadTopic topic;

  /** Of the readings that wait for their turn. */
  private final List<FairExecutor.Place> places = new ArrayList<>(0);

  private long startNanos;
  private boolean isEnded;

  /**
   * The topic that the node reads on behalf of some user. All such reads have one account, so those
   * of slow topics wait in a queue of their own, which takes turns with that of the others.
   */
  public record ReadTopic(String key, SlowClients slowTopics) {}

  public ReadingTurns(LongRounds rounds, Clock clock, Connection connection) {
    this(rounds, clock, connection, null);
  }

  public ReadingTurns(
      LongRounds rounds, Clock clock, Connection connection, @Nullable ReadTopic topic) {
    this.topic = topic;
    this.rounds = rounds;
    this.clock = clock;
    this.connection = connection;
  }

  /** Reads at once, or in the client's turn if it is slow. */
  public void take(Runnable reading) {
    if (isEnded) {
      return;
    }
    SlowClients slow = rounds.culprits();
    if (slow.contain(connection.account())) {
      FairExecutor.Place place = slow.place(connection.eventLoop(), queue());
      places.add(place);
      Callbacks.logFailure(
          CompletableFuture.runAsync(
              () -> {
                places.remove(place);
                run(reading);
              },
              place));
    } else {
      run(reading);
    }
  }

  /** Drops waiting and later readings. They would keep a request that is no longer charged. */
  public void end() {
    isEnded = true;
    for (FairExecutor.Place place : places) {
      boolean unused = place.leave();
    }
  }

  private String queue() {
    return topic != null && topic.slowTopics().contain(topic.key())
        ? SLOW_TOPICS
        : connection.account();
  }

  private void run(Runnable reading) {
    startNanos = clock.nanoTime();
    reading.run();
    if (topic != null && clock.nanoTime() - startNanos > SLOW_TOPIC_NANOS) {
      topic.slowTopics().worked(topic.key(), startNanos);
    }
    rounds.culprits().worked(connection.account(), startNanos);
    rounds.of(connection.eventLoop()).worked(connection.account(), startNanos);
  }

  /** Whether the present reading should leave further partitions for the next request. */
  public boolean isTimeUp() {
    return clock.nanoTime() - startNanos > READING_NANOS_MAX;
  }
}
