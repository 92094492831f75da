package dev.ritsem.broker.server.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.SlowClients;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.SteppedLoop;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Replaced;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ShareSessionsTest {
  private static final List<SharePartitionKey> MANY =
      IntStream.range(0, ShareSession.PARTITIONS_MAX)
          .mapToObj(partition -> new SharePartitionKey("g", new TopicId(1, 1), partition))
          .toList();

  private final MemoryBudget memory = new MemoryBudget(10_000_000);

  private final AtomicLong nanos = new AtomicLong();

  /** All work takes longer than a turn. */
  private final Clock slowClock =
      Replaced.methods(
          Clock.class,
          new ManualClock(0),
          Map.of("nanoTime", all -> nanos.addAndGet(SlowClients.TURN_NANOS + 1)));

  @SuppressWarnings("NullAway") // no partition is loaded
  private final ShareSessions sessions =
      new ShareSessions(
          new SharePartitions(
              new SharePartitions.Parts(null, null, null, null, null, null, null, null)),
          2_000,
          memory,
          slowClock);

  private final ClosableConnection connection = new ClosableConnection();

  @Test
  void theOldestSessionsGiveWayWithoutMemory() {
    List<ShareSession> all =
        IntStream.range(0, 100).mapToObj(i -> openWithMany("member-" + i)).toList();

    assertThat(all.get(0).hasEnded()).isTrue();
    assertThat(all.get(99).partitions()).hasSameSizeAs(MANY);
    assertThat(memory.used()).isBetween(memory.limit() / 2, memory.limit());

    all.forEach(sessions::end);
    assertThat(memory.used()).isZero();
  }

  @Test
  void slowEvictionsAfterACloseTakeTurns() {
    SteppedLoop loop = new SteppedLoop();
    Connection stepped = loop.connection(connection);
    IntStream.range(0, 10).forEach(i -> sessions.open("g", "m" + i, stepped));

    connection.close();
    loop.runTasks();

    assertThat(sessions.count()).isEqualTo(9);
    loop.runScheduled();
    assertThat(sessions.count()).isZero();
    assertThat(memory.used()).isZero();
  }

  @Test
  void aSessionThatWasOpenedAgainOutlivesItsFirstConnection() {
    sessions.open("g", "m", connection);
    ShareSession second = sessions.open("g", "m", new ClosableConnection());

    connection.close();

    assertThat(sessions.require("g", "m", 1)).isSameAs(second);
  }

  @Test
  @Timeout(60)
  void twoEventLoopsMayUseASessionAtOnce() {
    ShareSession session = sessions.open("g", "m", connection);
    int half = MANY.size() / 2;
    CompletableFuture<Void> other =
        CompletableFuture.runAsync(() -> use(session, MANY.subList(0, half)));

    use(session, MANY.subList(half, MANY.size()));
    other.join();

    assertThat(session.size()).isEqualTo(MANY.size());
    assertThat(Set.copyOf(session.partitions())).isEqualTo(Set.copyOf(MANY));
    long charged = memory.used();
    openWithMany("m");
    assertThat(charged).isEqualTo(memory.used());
  }

  private void use(ShareSession session, List<SharePartitionKey> keys) {
    for (int round = 0; round < 20; round++) {
      session.removeAll(keys);
      keys.forEach(key -> sessions.add(session, List.of(key)));
      session.partitions().forEach(session::delivered);
    }
  }

  @Test
  void atTheLimitAUserWithFewSessionsDisplacesTheOneWithTheMost() {
    List<ShareSession> greedy =
        IntStream.range(0, 2_000).mapToObj(i -> sessions.open("g", "m" + i, connection)).toList();
    assertThatThrownBy(() -> sessions.open("g", "more", connection))
        .hasMessageContaining("Too many share sessions");

    ClosableConnection second = ClosableConnection.of("second");
    List<ShareSession> modest =
        IntStream.range(0, 667).mapToObj(i -> sessions.open("h", "m" + i, second)).toList();

    for (ClosableConnection either : List.of(connection, second)) {
      assertThatThrownBy(() -> sessions.open("g", "more", either))
          .hasMessageContaining("Too many share sessions");
    }
    assertThat(greedy).filteredOn(ShareSession::hasEnded).hasSameSizeAs(modest);
    assertThat(modest).noneMatch(ShareSession::hasEnded);
    assertThat(sessions.count()).isEqualTo(2_000);
  }

  /** Without an order of the keys, this took minutes. */
  @Test
  @Timeout(20)
  @Tag("pre-merge")
  void partitionsWithEqualHashesAreForgottenQuickly() {
    ShareSession session = sessions.open("g", "member", connection);
    List<SharePartitionKey> keys =
        LongStream.rangeClosed(1, 400_000)
            .mapToObj(i -> session.key(new TopicId((i << 32) | i, 1), 0))
            .toList();
    sessions.add(session, keys.subList(0, ShareSession.PARTITIONS_MAX));

    session.removeAll(keys.subList(ShareSession.PARTITIONS_MAX - 1, keys.size()));

    assertThat(session.size()).isEqualTo(ShareSession.PARTITIONS_MAX - 1);
  }

  @Test
  void anEndedOrReplacedSessionKeepsNoPartitionsForFetchesThatStillWait() {
    ShareSession replaced = openWithMany("member");
    ShareSession ended = openWithMany("member");

    sessions.end(ended);

    assertThat(List.of(replaced, ended)).allMatch(session -> session.partitions().isEmpty());
  }

  @Test
  void theEndOfASessionReachesLateListenersButNoCancelledOnes() {
    ShareSession session = sessions.open("g", "m", connection);
    List<String> told = new ArrayList<>();
    session.awaitEnd(() -> told.add("cancelled")).cancel();
    var early = session.awaitEnd(() -> told.add("early"));

    sessions.end(session);
    early.cancel();
    session.awaitEnd(() -> told.add("late")).cancel();

    assertThat(told).containsExactly("early", "late");
  }

  private ShareSession openWithMany(String memberId) {
    ShareSession session = sessions.open("g", memberId, connection);
    sessions.add(session, MANY);
    return session;
  }
}
