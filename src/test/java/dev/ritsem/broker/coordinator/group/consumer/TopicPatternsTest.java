package dev.ritsem.broker.coordinator.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.limit.PatternThread;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupDriver.Heartbeat;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.broker.server.handler.HandlerCalls.FutureReply;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the group receives, and when. */
class TopicPatternsTest {
  private final ConsumerGroupDriver cluster = new ConsumerGroupDriver();
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final List<GroupRequest> received = new ArrayList<>();
  private final TopicPatterns patterns =
      new TopicPatterns(new PatternThread(tasks::add, () -> 0), () -> cluster.image, received::add);

  @BeforeEach
  void topics() {
    cluster.topic("orders-1", 1);
    cluster.topic("orders-2", 1);
    cluster.topic("other", 1);
  }

  private static ConsumerHeartbeat of(Heartbeat heartbeat) {
    return heartbeat.request(topic -> !topic.equals("orders-2"), new Answer<>());
  }

  private void runAll() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Test
  void aHeartbeatComesWithTheTopicsThatItsClientMaySee() {
    patterns.tell(of(Heartbeat.join("a").subscribing(null, "orders-.*")));
    assertThat(received).as("matched by the caller").isEmpty();

    runAll();

    assertThat(match(0).topics()).containsExactly("orders-1");
    assertThat(match(0).refusal()).isNull();
  }

  @Test
  void anyNumberOfHeartbeatsMayWaitBehindAPattern() {
    patterns.tell(of(Heartbeat.join("a").subscribing(null, "orders-.*")));
    ConsumerHeartbeat later = of(Heartbeat.join("a"));
    for (int i = 0; i < 20_000; i++) {
      patterns.tell(later);
    }

    runAll();

    assertThat(received.size()).isEqualTo(20_001);
  }

  @Test
  void theClientPaysForTheTopicsWhileItsHeartbeatWaits() {
    FutureReply client = new FutureReply(new CompletableFuture<>(), new AtomicLong());
    ResponseCallback<ConsumerHeartbeatResult> reply =
        new CoordinatorReply<>(result -> result, refusal -> refusal, response -> {}, client);
    patterns.tell(Heartbeat.join("a").subscribing(null, "o.*").request(topic -> true, reply));

    runAll();

    assertThat(client.held().get()).isBetween(3 * 4L, 3 * 8L);
  }

  /** The next pattern may never come. */
  @Test
  void theTopicsOfTheLastMatchAreNotKept() {
    ImagePublisher images = new ImagePublisher();
    TopicId id = new TopicId(1, 1);
    List<BrokerId> replicas = List.of(new BrokerId(1));
    List<PartitionRegistration> one = List.of(PartitionRegistration.initial(replicas, replicas));
    images.publish(
        ClusterImage.EMPTY.apply(new TopicCreated(new TopicImage("old", id, one, Map.of()))));
    WeakReference<?> matched = new WeakReference<>(TopicsImage.of(images.current()).find(id));
    TopicPatterns matcher =
        new TopicPatterns(new PatternThread(tasks::add, () -> 0), images::current, received::add);
    matcher.tell(of(Heartbeat.join("a").subscribing(null, "o.*")));
    runAll();

    images.publish(images.current().apply(new TopicDeleted(id)));
    System.gc();

    assertThat(match(0).topics()).containsExactly("old");
    assertThat(matched.get()).isNull();
    Reference.reachabilityFence(matcher);
  }

  private PatternMatch match(int index) {
    return java.util.Objects.requireNonNull(((ConsumerHeartbeat) received.get(index)).match());
  }

  /** A consumer that closes while it joins would otherwise stay a member until its session ends. */
  @Test
  void aMembersHeartbeatsKeepTheirOrder() {
    patterns.tell(of(Heartbeat.join("a").subscribing(null, "orders-.*")));
    patterns.tell(of(Heartbeat.of("a", ConsumerHeartbeat.LEAVE_EPOCH)));
    patterns.tell(of(Heartbeat.of("b", 1)));

    runAll();
    patterns.tell(of(Heartbeat.of("a", 1)));

    assertThat(received)
        .extracting(beat -> ((ConsumerHeartbeat) beat).memberId())
        .containsExactly("b", "a", "a", "a");
    assertThat(received)
        .extracting(beat -> ((ConsumerHeartbeat) beat).memberEpoch())
        .containsExactly(1, 0, -1, 1);
  }

  @Test
  void membersWithTheSamePatternAreMatchedOnce() {
    patterns.tell(of(Heartbeat.join("a").subscribing(null, "orders-.*")));
    runAll();

    patterns.tell(of(Heartbeat.join("b").subscribing(null, "orders-.*")));

    // The permissions may differ.
    assertThat(tasks).hasSize(1);
    runAll();
    assertThat(match(1).topics()).containsExactly("orders-1");
  }

  @Test
  void theGroupGetsTheReasonForABadPattern() {
    patterns.tell(of(Heartbeat.join("a").subscribing(null, "[")));
    runAll();

    assertThat(match(0).refusal())
        .isNotNull()
        .hasMessageContaining("SubscribedTopicRegex `[` is not a valid regular expression")
        .extracting("error")
        .isEqualTo(ErrorCode.INVALID_REGULAR_EXPRESSION);
  }

  /** Each list can have all topics of the cluster. */
  @Test
  void theListsOfManyPatternsAreNotHeldAtOnce() {
    Set<String> many = new HashSet<>();
    for (int i = 0; i < 500; i++) {
      many.add(".*|" + i);
    }
    patterns.match("group", many, new TopicMatcher.Subscriber("mallory", topic -> true));

    for (int matched = 0; !tasks.isEmpty(); matched++) {
      assertThat(matched - matchedAgain().size()).isLessThan(100);
      tasks.remove().run();
    }
    assertThat(matchedAgain()).containsExactlyInAnyOrderElementsOf(many);
  }

  @Test
  void fewResultsOfAnAccountWaitForASlowCoordinator() {
    TopicPatterns limited =
        new TopicPatterns(
            new PatternThread(Runnable::run, () -> 0), () -> cluster.image, received::add, 1_100);
    TopicMatcher.Subscriber mallory = new TopicMatcher.Subscriber("mallory", topic -> true);
    for (int i = 0; i < 10; i++) {
      limited.match("group", Set.of(".*"), mallory);
    }
    limited.match("other", Set.of("o.*"), new TopicMatcher.Subscriber("ada", topic -> true));
    assertThat(matchedAgain()).containsExactly(".*", ".*", "o.*");

    received.forEach(result -> result.refuse(ErrorCode.NOT_COORDINATOR, null));
    received.clear();
    limited.match("group", Set.of(".*"), mallory);
    assertThat(matchedAgain()).containsExactly(".*");
  }

  /** The members may have replaced their patterns since, or the group may be gone. */
  @Test
  void aWaitingResultIsChargedForItsTexts() {
    TopicPatterns limited =
        new TopicPatterns(
            new PatternThread(Runnable::run, () -> 0), () -> cluster.image, received::add, 2_000);
    String text = "x".repeat(500);
    for (int i = 0; i < 10; i++) {
      limited.match("group", Set.of(text), new TopicMatcher.Subscriber("mallory", topic -> true));
      limited.match(text, Set.of("x"), new TopicMatcher.Subscriber("eve", topic -> true));
    }

    assertThat(matchedAgain()).containsExactly(text, "x");
  }

  @Test
  void aGroupWhoseResultWasDroppedAsksAgain() {
    Set<String> allowed = new HashSet<>(Set.of("orders-1"));
    cluster.tell(Heartbeat.join("a").subscribing(null, "orders-.*"), allowed::contains);
    cluster.log.advanceMs(2 * ConsumerGroup.PATTERNS_EVERY_MS);
    int epoch = cluster.epoch();
    allowed.add("orders-2");

    cluster.log.tell(
        new PatternsMatched(ConsumerGroupDriver.GROUP, List.of(), new CompletableFuture<>()));
    cluster.log.advanceMs(ConsumerGroup.PATTERNS_EVERY_MS);

    assertThat(cluster.epoch()).isGreaterThan(epoch);
  }

  private List<String> matchedAgain() {
    return received.stream()
        .flatMap(request -> ((PatternsMatched) request).matches().stream())
        .map(PatternMatch::regex)
        .toList();
  }

  @Test
  void patternsAreMatchedAgainOnDemand() {
    patterns.match(
        "group", Set.of("orders-.*", "other"), new TopicMatcher.Subscriber("ada", topic -> true));
    runAll();

    assertThat(((PatternsMatched) received.get(0)).matches())
        .extracting(PatternMatch::topics)
        .containsExactlyInAnyOrder(List.of("orders-1", "orders-2"), List.of("other"));
  }
}
