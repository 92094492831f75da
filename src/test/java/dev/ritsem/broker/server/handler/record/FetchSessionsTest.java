package dev.ritsem.broker.server.handler.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.metrics.PrometheusText;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.junit.jupiter.api.Test;

class FetchSessionsTest {
  private static final long LONG_MS = FetchSessions.EVICTION_MS + 1;

  private static final String USER = "alice";

  private final MemoryBudget memory = new MemoryBudget(1_000_000);
  private final FetchSessions sessions =
      new FetchSessions(2, memory, Seeds.random(1), new ManualClock(0));

  @Test
  void aNewSessionDoesNotPutOutOnesThatAreUsed() {
    assertThat(sessions.create(USER, false, partitions(1), 0)).isNotNull();
    assertThat(sessions.create(USER, false, partitions(1), 0)).isNotNull();
    assertThat(sessions.create(USER, false, partitions(5), 1_000)).isNull();
    assertThat(sessions.count()).isEqualTo(2);
  }

  @Test
  void allSessionsTogetherHaveLimitedMemory() {
    create(1, 0);
    assertThat(sessions.create(USER, true, new Sized(10_000), 0)).isNull();
    assertThat(sessions.create(USER, false, partitions(1), 0)).isNotNull();
  }

  @Test
  void aRemovedSessionKeepsNoPartitionsForFetchesThatStillWait() {
    FetchSession session = create(10, 0);

    sessions.remove(session.id());

    assertThat(session.snapshot()).isEmpty();
  }

  /** Too large to be made. */
  private static final class Sized extends AbstractMap<FetchedPartition.Key, FetchedPartition> {
    private final int size;

    Sized(int size) {
      this.size = size;
    }

    @Override
    public int size() {
      return size;
    }

    @Override
    public Set<Map.Entry<FetchedPartition.Key, FetchedPartition>> entrySet() {
      throw new AssertionError("a session was made");
    }
  }

  @Test
  void aNewSessionPutsOutTheOneThatWasNotUsedForLongest() {
    FetchSession unused = create(1, 0);
    FetchSession used = create(1, 0);
    assertThat(used.advance(new FetchRequestData().setSessionEpoch(1), false, LONG_MS))
        .isEqualTo(ErrorCode.NONE);
    assertThat(sessions.create(USER, false, partitions(1), LONG_MS)).isNotNull();
    assertThat(sessions.find(unused.id())).isNull();
    assertThat(sessions.find(used.id())).isSameAs(used);
  }

  @Test
  void aLargerSessionReplacesASmallerOldOne() {
    FetchSession small = create(1, 0);
    FetchSession large = create(10, 0);
    for (FetchSession session : List.of(small, large)) {
      session.advance(new FetchRequestData().setSessionEpoch(1), false, LONG_MS);
    }
    assertThat(sessions.create(USER, false, partitions(1), LONG_MS)).isNull();
    assertThat(sessions.create(USER, false, partitions(5), LONG_MS)).isNotNull();
    assertThat(sessions.find(small.id())).isNull();
    assertThat(sessions.find(large.id())).isNotNull();
  }

  @Test
  void aWrongEpochOrKindOfTopicNamesChangesNothing() {
    FetchSession session = create(1, 0);
    FetchRequestData adding = request(3).setSessionEpoch(2);
    assertThat(session.advance(adding, false, 0)).isEqualTo(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
    assertThat(session.advance(adding.setSessionEpoch(1), true, 0))
        .isEqualTo(ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR);
    assertThat(session.size()).isEqualTo(1);
    assertThat(session.advance(adding.setSessionEpoch(1), false, 0)).isEqualTo(ErrorCode.NONE);
    assertThat(session.size()).isEqualTo(3);
    assertThat(session.advance(adding.setSessionEpoch(1), false, 0))
        .isEqualTo(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
  }

  @Test
  void partitionsThatHadRecordsAreReadLast() {
    FetchSession session = create(3, 0);
    List<FetchedPartition> order = session.snapshot();
    session.moveToEnd(List.of(order.get(0)));
    assertThat(session.snapshot()).containsExactly(order.get(1), order.get(2), order.get(0));
  }

  @Test
  void metricsShowHowFullTheCacheIs() {
    create(1, 0);
    create(3, 1);
    create(5, LONG_MS);
    Metrics metrics = new Metrics();
    metrics.add(sessions);

    String bean = "kafka_server_fetchsessioncache_";
    assertThat(PrometheusText.ofNode(metrics, PrometheusText.EVERYTHING).toString().lines())
        .contains(
            bean + "numincrementalfetchsessions 2",
            bean + "numincrementalfetchpartitionscached 8",
            bean + "incrementalfetchsessionevictions_total 1");
  }

  @Test
  void theHeaviestUserLosesItsSession() {
    FetchSession large =
        Objects.requireNonNull(sessions.create("mallory", true, new Sized(6_000), 0));

    assertThat(sessions.create(USER, true, new Sized(1_000), 0)).isNotNull();

    assertThat(sessions.find(large.id())).isNull();
  }

  @Test
  void aSessionThatGrowsBeyondTheLimitEnds() {
    FetchSession growing = create(1, 0);

    FetchContext.of(
        request(10_000).setSessionId(growing.id()).setSessionEpoch(1),
        (short) 12,
        USER,
        sessions,
        0);

    assertThat(sessions.find(growing.id())).isNull();
    assertThat(memory.used()).isZero();
  }

  @Test
  void aSessionWithManyUnknownPartitionsEnds() {
    PartitionData unknown =
        new PartitionData().setErrorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
    for (int partitions : List.of(100, 101)) {
      FetchContext fetch =
          FetchContext.of(request(partitions).setSessionEpoch(0), (short) 12, USER, sessions, 0);

      int id = fetch.respond(Collections.nCopies(partitions, unknown)).sessionId();

      assertThat(id != FetchSessions.NO_SESSION).isEqualTo(partitions == 100);
      assertThat(sessions.count()).isOne();
    }
  }

  @Test
  void aNameThatIsTooLongGetsNoSession() {
    FetchRequestData request = request(1).setSessionEpoch(0);
    request.topics().get(0).setTopic("x".repeat(250));

    FetchContext.of(request, (short) 12, USER, sessions, 0);

    assertThat(sessions.count()).isZero();
  }

  @Test
  void eachNameIsChargedOnceWhileTheSessionHasIt() {
    String name = "\u4e00".repeat(249);
    FetchSession session = create(1, 0);
    long before = memory.used();
    FetchRequestData adding = request(2);
    adding.topics().get(0).setTopic(name);
    FetchRequestData replacing = request(3);
    replacing
        .forgottenTopicsData()
        .add(new ForgottenTopic().setTopic(name).setPartitions(List.of(0, 1)));

    FetchContext.of(
        adding.setSessionId(session.id()).setSessionEpoch(1), (short) 12, USER, sessions, 0);
    long withName = memory.used();
    FetchContext.of(
        replacing.setSessionId(session.id()).setSessionEpoch(2), (short) 12, USER, sessions, 0);

    assertThat(session.size()).isEqualTo(3);
    assertThat(memory.used()).isGreaterThan(before).isEqualTo(withName - HeapSize.of(name));
  }

  @Test
  void theNamesOfANewSessionAreCharged() {
    FetchRequestData request = request(1).setSessionEpoch(0);
    request.topics().get(0).setTopic("\u4e00".repeat(249));
    create(1, 0);
    long withShortName = memory.used();

    FetchContext.of(request, (short) 12, USER, sessions, 0);

    assertThat(memory.used()).isGreaterThan(2 * withShortName + 400);
  }

  private FetchSession create(int size, long nowMs) {
    return Objects.requireNonNull(sessions.create(USER, false, partitions(size), nowMs));
  }

  private static Map<FetchedPartition.Key, FetchedPartition> partitions(int count) {
    Map<FetchedPartition.Key, FetchedPartition> partitions = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      FetchedPartition.Key key = new FetchedPartition.Key("topic", TopicId.ZERO, i);
      partitions.put(key, new FetchedPartition(key, new FetchPartition().setPartition(i)));
    }
    return partitions;
  }

  private static FetchRequestData request(int partitions) {
    FetchTopic topic = new FetchTopic().setTopic("topic");
    for (int i = 0; i < partitions; i++) {
      topic.partitions().add(new FetchPartition().setPartition(i));
    }
    return new FetchRequestData().setTopics(List.of(topic));
  }
}
