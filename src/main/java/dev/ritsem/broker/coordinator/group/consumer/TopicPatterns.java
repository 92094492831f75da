package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.base.limit.LruCache;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.limit.PatternThread;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Subscriptions by regular expression, which the coordinator resolves (KIP-848), like Kafka's
 * TopicRegexResolver. Matches the pattern of a heartbeat before the group receives it, beside the
 * event loops. Thread-safe; does not block.
 */
public final class TopicPatterns implements TopicMatcher {
  /** The members of a group have the same pattern, and join together. */
  private static final int RECENT_MAX = 20;

  /** A group gets this many matches at a time, because each may list all topics. */
  private static final int MATCHES_AT_ONCE_MAX = 50;

  /** A reference: the names are those of the metadata. */
  private static final long LISTED_TOPIC_BYTES = 8;

  /** A match without its pattern and its topics. */
  private static final long MATCH_BYTES = 100;

  private static final int SHOWN_CHARACTERS_MAX = 200;

  private final PatternThread thread;
  private final Supplier<ClusterImage> images;
  private final Consumer<GroupRequest> groups;

  /** By account: the bytes of each {@link PatternsMatched} that waits for its group. */
  private final Limiter<String> results = new Limiter<>();

  private final long resultBytesMax;

  /** Members whose heartbeats wait for a match; later ones of the same member wait behind them. */
  private final Map<Sender, Line> waiting = new ConcurrentHashMap<>();

  /** The newest matches, all of the same topics. Used on the pattern thread, like those topics. */
  private final LruCache<String, List<String>> recent = new LruCache<>(RECENT_MAX);

  /** Weak, because the next pattern may never come. */
  private WeakReference<TopicsImage> recentTopics = new WeakReference<>(TopicsImage.EMPTY);

  private record Sender(String groupId, String memberId) implements Comparable<Sender> {
    private static final Comparator<Sender> ORDER =
        Comparator.comparing(Sender::groupId).thenComparing(Sender::memberId);

    @Override
    public int compareTo(Sender other) {
      return ORDER.compare(this, other);
    }
  }

  private record Unsent(ConsumerHeartbeat heartbeat, CompletableFuture<ConsumerHeartbeat> ready) {}

  /** The waiting heartbeats of a member. Changed only within an update of {@link #waiting}. */
  private static final class Line {
    private final Queue<Unsent> heartbeats = new ConcurrentLinkedQueue<>();

    Line with(Unsent last) {
      heartbeats.add(last);
      return this;
    }

    @Nullable Line withoutFirst() {
      heartbeats.remove();
      return heartbeats.isEmpty() ? null : this;
    }
  }

  /**
   * @param images the newest metadata image
   * @param groups receives the heartbeats and {@link PatternsMatched}
   */
  public TopicPatterns(
      PatternThread thread, Supplier<ClusterImage> images, Consumer<GroupRequest> groups) {
    this(thread, images, groups, OperationLimit.MATCHED_TOPICS.bytes());
  }

  TopicPatterns(
      PatternThread thread,
      Supplier<ClusterImage> images,
      Consumer<GroupRequest> groups,
      long resultBytesMax) {
    this.resultBytesMax = resultBytesMax;
    this.thread = thread;
    this.images = images;
    this.groups = groups;
  }

  /** Passes a heartbeat on to its group, with the topics of its pattern if it has one. */
  public void tell(ConsumerHeartbeat heartbeat) {
    String regex = heartbeat.subscribedTopicRegex();
    if (regex != null && regex.isEmpty()) {
      regex = null;
    }
    Sender sender = new Sender(heartbeat.groupId(), heartbeat.memberId());
    if (regex == null && !waiting.containsKey(sender)) {
      groups.accept(heartbeat);
      return;
    }
    CompletionStage<ConsumerHeartbeat> ready =
        regex == null
            ? CompletableFuture.completedStage(heartbeat)
            : match(heartbeat.reply().account(), regex, heartbeat.mayDescribe())
                .thenApply(match -> charged(heartbeat, match));
    Unsent unsent = new Unsent(heartbeat, ready.toCompletableFuture());
    Line alone = new Line();
    if (waiting.compute(sender, (same, line) -> (line == null ? alone : line).with(unsent))
        == alone) {
      passOnInOrder(sender, alone);
    }
  }

  /** A loop, because a chain of stages would recurse once for each heartbeat. */
  private void passOnInOrder(Sender sender, Line line) {
    do {
      Unsent first = line.heartbeats.element();
      if (!first.ready().isDone()) {
        Callbacks.onComplete(first.ready(), (ready, fault) -> passOnInOrder(sender, line));
        return;
      }
      if (first.ready().isCompletedExceptionally()) {
        first.heartbeat().refuse(ErrorCode.UNKNOWN_SERVER_ERROR, null);
      } else {
        groups.accept(first.ready().join());
      }
    } while (waiting.computeIfPresent(sender, (same, any) -> line.withoutFirst()) != null);
  }

  /** The heartbeat may wait long for its group, with a list of all topics. */
  private static ConsumerHeartbeat charged(ConsumerHeartbeat heartbeat, PatternMatch match) {
    heartbeat.reply().hold(match.topics().size() * LISTED_TOPIC_BYTES);
    return heartbeat.with(match);
  }

  @Override
  public void match(String groupId, Set<String> patterns, Subscriber subscriber) {
    List<String> all = new ArrayList<>(patterns);
    for (int from = 0; from < all.size(); from += MATCHES_AT_ONCE_MAX) {
      int to = Math.min(all.size(), from + MATCHES_AT_ONCE_MAX);
      matchTogether(groupId, all.subList(from, to), subscriber);
    }
  }

  private void matchTogether(String groupId, List<String> patterns, Subscriber subscriber) {
    List<CompletableFuture<PatternMatch>> matches =
        patterns.stream()
            .map(regex ->
                match(subscriber.account(), regex, subscriber.mayDescribe()).toCompletableFuture())
            .toList();
    Callbacks.logFailure(
        CompletableFuture.allOf(matches.toArray(CompletableFuture<?>[]::new))
            .thenRun(() ->
                passOn(
                    groupId,
                    subscriber.account(),
                    matches.stream().map(CompletableFuture::join).toList())));
  }

  /** An account has half of the room, and a larger result takes all of that. */
  private void passOn(String groupId, String account, List<PatternMatch> matches) {
    long ofAccountMax = resultBytesMax / 2;
    long size = HeapSize.of(groupId) + matches.stream().mapToLong(TopicPatterns::bytesOf).sum();
    long bytes = Math.min(ofAccountMax, size);
    CompletableFuture<Void> taken = new CompletableFuture<>();
    boolean fits = results.tryAcquireWithReserve(account, bytes, resultBytesMax, ofAccountMax);
    if (fits) {
      Callbacks.onSuccess(taken, () -> results.release(account, bytes));
    }
    groups.accept(new PatternsMatched(groupId, fits ? matches : List.of(), taken));
  }

  /** Includes the pattern, which the group may have dropped by now. */
  private static long bytesOf(PatternMatch match) {
    return MATCH_BYTES + HeapSize.of(match.regex()) + match.topics().size() * LISTED_TOPIC_BYTES;
  }

  /** In one task, so that no list of topics waits for the thread. */
  private CompletionStage<PatternMatch> match(
      String account, String regex, Predicate<String> mayDescribe) {
    return thread
        .run(account, () -> matchNow(regex, mayDescribe))
        .exceptionally(failure ->
            new PatternMatch(regex, List.of(), images.get().version(), refusal(regex, failure)));
  }

  private PatternMatch matchNow(String regex, Predicate<String> mayDescribe) {
    ClusterImage image = images.get();
    List<String> topics =
        matching(regex, TopicsImage.of(image)).stream().filter(mayDescribe).toList();
    return new PatternMatch(regex, topics, image.version(), null);
  }

  /** The topics whose whole name matches, in order; including internal ones, as in Kafka. */
  // Compares references: images share the parts that did not change.
  private List<String> matching(String regex, TopicsImage topics) {
    if (!recentTopics.refersTo(topics)) {
      recent.clear();
      recentTopics = new WeakReference<>(topics);
    }
    List<String> known = recent.find(regex);
    if (known == null) {
      known =
          thread.selectInTask(regex, topics.all(), TopicImage::name).stream()
              .map(TopicImage::name)
              .toList();
      recent.put(regex, known);
    }
    return known;
  }

  private static WireException refusal(String regex, @Nullable Throwable failure) {
    if (!(CompletionCause.ofNullable(failure) instanceof WireException refusal)) {
      return new WireException(ErrorCode.UNKNOWN_SERVER_ERROR);
    }
    return refusal.error() != ErrorCode.INVALID_REGULAR_EXPRESSION
        ? refusal
        : new WireException(
            refusal.error(),
            "SubscribedTopicRegex `%s` is not a valid regular expression: %s."
                .formatted(
                    regex.length() > SHOWN_CHARACTERS_MAX
                        ? regex.substring(0, SHOWN_CHARACTERS_MAX) + "..."
                        : regex,
                    refusal.getMessage()));
  }
}
