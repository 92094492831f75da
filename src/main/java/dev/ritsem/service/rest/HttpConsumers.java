package dev.ritsem.service.rest;

import dev.ritsem.http.HttpException;
import dev.ritsem.http.HttpReply;
import dev.ritsem.http.UserLimit;
import dev.ritsem.insight.ClusterReader;
import dev.ritsem.model.Clock;
import dev.ritsem.model.PatternThread;
import dev.ritsem.model.ShellWords;
import dev.ritsem.security.access.RequestAccess;
import dev.ritsem.service.rest.ConsumerCall.Reply;
import dev.ritsem.service.rest.HttpGroupMember.Next;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * The consumers that this node has for HTTP clients. Their requests come through any node. A
 * consumer that is not used ends by itself. Thread-safe; does not block.
 */
final class HttpConsumers {
  private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final long HEARTBEAT_MS = 3_000;

  /** A client that asks for records learns sooner which partitions it has. */
  private static final long HEARTBEAT_OF_READER_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final long RETRY_MS = 500;

  /** Of all consumers, when the node stops. */
  private static final long CLOSE_MS_MAX = 2_000;

  private static final int CONSUMERS_MAX = 1_000;
  private static final int CONSUMERS_OF_USER_MAX = 100;

  /** Of the names of a consumer and its group, which this node keeps. */
  private static final int NAME_CHARACTERS_MAX = 1_000;

  /** Of a response to another node. */
  private static final int BYTES_MAX = 1_000_000;

  private static final int NOT_ACCEPTABLE = 406;
  private static final int WRONG_FORMAT = 40_601;
  private static final int NO_CONTENT = 204;
  private static final int OK = 200;
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;

  /** The codes that clients of REST proxies know. */
  static final int UNKNOWN_CONSUMER = 40_403;

  private static final int CONSUMER_EXISTS = 40_902;

  private final HttpConsumer.Parts parts;
  private final Supplier<String> ids;
  private final Clock clock;
  private final PatternThread patterns;
  private final Executor threads;
  private final Map<Key, Entry> consumers = new ConcurrentHashMap<>();
  private final UserLimit limit = new UserLimit("consumers", CONSUMERS_MAX, CONSUMERS_OF_USER_MAX);

  private record Key(String group, String name) {}

  /** A consumer with its owner. */
  private static final class Entry {
    private final KafkaPrincipal owner;
    private final HttpConsumer consumer;
    private volatile long usedNanos;

    /** The time of the last heartbeat. */
    private volatile long beatNanos;

    private Entry(KafkaPrincipal owner, HttpConsumer consumer, long usedNanos) {
      this.owner = owner;
      this.consumer = consumer;
      this.usedNanos = usedNanos;
      this.beatNanos = usedNanos;
    }
  }

  /**
   * @param ids makes the ids of members
   */
  HttpConsumers(
      HttpConsumer.Parts parts,
      Supplier<String> ids,
      Clock clock,
      PatternThread patterns,
      Executor threads) {
    this.parts = parts;
    this.ids = ids;
    this.clock = clock;
    this.patterns = patterns;
    this.threads = threads;
  }

  /** Answers a request. Errors are responses, too. */
  CompletionStage<Reply> answer(ConsumerCall call, RequestAccess user) {
    return CompletableFuture.completedFuture(call)
        .thenComposeAsync(one -> run(one, user), threads)
        .exceptionally(Reply::of);
  }

  private CompletionStage<Reply> run(ConsumerCall call, RequestAccess user) {
    ConsumerOperation operation = call.operation();
    String group = call.group();
    if (!user.allows(AclOperation.READ, ResourceType.GROUP, group)) {
      throw HttpException.missingPermission(
          user, "Read", "group", ShellWords.option("--group", group));
    }
    Key key = new Key(group, call.instance());
    if (operation == ConsumerOperation.CREATE) {
      return CompletableFuture.completedFuture(create(key, ConsumerBody.parse(call.body()), user));
    }
    Entry entry = find(key, user);
    return operation == ConsumerOperation.DELETE
        ? end(key, entry).thenApply(HttpConsumers::done)
        : run(operation, entry, call, user);
  }

  private static Reply done(Object nothing) {
    return new Reply(NO_CONTENT, new byte[0]);
  }

  private static Reply json(Object value) {
    return Reply.of(HttpReply.json(value));
  }

  private Reply create(Key key, ConsumerBody body, RequestAccess user) {
    if (key.group().length() + key.name().length() > NAME_CHARACTERS_MAX) {
      throw HttpException.badRequest(
          "the names of a consumer and its group have at most %,d characters"
              .formatted(NAME_CHARACTERS_MAX));
    }
    KafkaPrincipal owner = user.request().principal();
    limit.checkRoom(owner.toString());
    Entry entry =
        new Entry(
            owner, new HttpConsumer(key.group(), body.options(), parts, user), clock.nanoTime());
    if (consumers.putIfAbsent(key, entry) != null) {
      throw new HttpException(
          CONFLICT,
          CONSUMER_EXISTS,
          "Group %s has a consumer %s already".formatted(key.group(), key.name()));
    }
    limit.add(owner.toString());
    later(HEARTBEAT_MS, () -> tend(key, entry));
    return json(Map.of());
  }

  private Entry find(Key key, RequestAccess user) {
    Entry entry = consumers.get(key);
    if (entry == null || !entry.owner.equals(user.request().principal())) {
      throw new HttpException(
          NOT_FOUND,
          UNKNOWN_CONSUMER,
          "Consumer instance not found: group %s has no %s; it ends when it is not used for five minutes"
              .formatted(key.group(), key.name()));
    }
    entry.usedNanos = clock.nanoTime();
    return entry;
  }

  private CompletionStage<Reply> run(
      ConsumerOperation operation, Entry entry, ConsumerCall call, RequestAccess user) {
    HttpConsumer consumer = entry.consumer;
    ConsumerBody body = ConsumerBody.parse(call.body());
    return switch (operation) {
      case SUBSCRIBE -> subscribe(entry, body, user).thenApply(HttpConsumers::done);
      case SUBSCRIPTION ->
          consumer.subscription().thenApply(topics -> json(Map.of("topics", topics)));
      case UNSUBSCRIBE -> consumer.assign(Set.of()).thenApply(HttpConsumers::done);
      case ASSIGN -> {
        requireRead(body.partitions(), user);
        yield consumer.assign(body.partitions()).thenApply(HttpConsumers::done);
      }
      case ASSIGNMENT ->
          consumer
              .partitions()
              .thenApply(partitions -> json(Map.of("partitions", described(partitions))));
      case READ ->
          // One that fails is repeated soon.
          beatIfDue(entry)
              .handle((next, failure) -> true)
              .thenCompose(beaten -> read(consumer, call, user));
      case COMMIT -> {
        requireRead(body.commits().keySet(), user);
        yield consumer.commit(body.commits()).thenApply(HttpConsumers::done);
      }
      case COMMITTED -> {
        requireRead(body.partitions(), user);
        yield consumer
            .committed(body.partitions())
            .thenApply(offsets -> json(Map.of("offsets", described(offsets))));
      }
      case SEEK -> consumer.seek(body.positions()).thenApply(HttpConsumers::done);
      case SEEK_START -> seek(consumer, body, ClusterReader.START, user);
      case SEEK_END -> seek(consumer, body, ClusterReader.END, user);
      case CREATE, DELETE -> throw new IllegalStateException(operation + " is no request to one");
    };
  }

  private static List<Map<String, Object>> described(Collection<TopicPartition> partitions) {
    return partitions.stream()
        .map(one -> Map.<String, Object>of("topic", one.topic(), "partition", one.partition()))
        .toList();
  }

  private static List<Map<String, Object>> described(Map<TopicPartition, Long> offsets) {
    return offsets.entrySet().stream()
        .map(
            one ->
                Map.<String, Object>of(
                    "topic",
                    one.getKey().topic(),
                    "partition",
                    one.getKey().partition(),
                    "offset",
                    one.getValue(),
                    "metadata",
                    ""))
        .toList();
  }

  private CompletionStage<Reply> seek(
      HttpConsumer consumer, ConsumerBody body, long timestamp, RequestAccess user) {
    Set<TopicPartition> partitions = body.partitions();
    requireRead(partitions, user);
    return parts
        .reader()
        .offsets(partitions, timestamp)
        .thenCompose(consumer::seek)
        .thenApply(HttpConsumers::done);
  }

  private CompletionStage<Next> beatIfDue(Entry entry) {
    return clock.nanoTime() - entry.beatNanos < HEARTBEAT_OF_READER_NANOS
        ? CompletableFuture.completedFuture(Next.WAIT)
        : beat(entry);
  }

  private CompletionStage<Next> beat(Entry entry) {
    entry.beatNanos = clock.nanoTime();
    return entry.consumer.beat();
  }

  private CompletionStage<Reply> read(
      HttpConsumer consumer, ConsumerCall call, RequestAccess user) {
    String type = consumer.options().type();
    String accepted = call.accepted();
    if (accepted.contains(EmbeddedFormat.TYPE_PREFIX)
        && !accepted.contains(type)
        && !accepted.contains(EmbeddedFormat.PLAIN_TYPE)) {
      throw new HttpException(
          NOT_ACCEPTABLE, WRONG_FORMAT, "This consumer sends %s, not %s".formatted(type, accepted));
    }

    return consumer
        .partitions()
        .thenCompose(
            partitions -> {
              requireRead(partitions, user);
              return consumer.read((int) Math.max(1, Math.min(BYTES_MAX, call.bytesMax())));
            })
        .thenApply(records -> new Reply(OK, records.json()));
  }

  private static void requireRead(Collection<TopicPartition> partitions, RequestAccess user) {
    partitions.stream()
        .map(TopicPartition::topic)
        .distinct()
        .forEach(topic -> requireRead(topic, user));
  }

  private static void requireRead(String topic, RequestAccess user) {
    if (!user.allows(AclOperation.READ, ResourceType.TOPIC, topic)) {
      throw HttpException.missingPermission(
          user, "Read", "topic", ShellWords.option("--read", topic));
    }
  }

  private CompletionStage<Boolean> subscribe(Entry entry, ConsumerBody body, RequestAccess user) {
    Set<String> topics = body.topics();
    topics.forEach(topic -> requireRead(topic, user));
    Supplier<CompletionStage<Set<String>>> wanted =
        topics.isEmpty()
            ? matching(body.pattern(), user)
            : () -> CompletableFuture.completedFuture(topics);
    // A pattern that cannot be used is refused before the consumer is a member.
    return wanted
        .get()
        .thenCompose(found -> entry.consumer.subscribe(wanted, ids.get()))
        .thenCompose(subscribed -> beat(entry))
        .thenApply(next -> true);
  }

  /** The topics that a pattern matches and the user may read; looked up for each heartbeat. */
  private Supplier<CompletionStage<Set<String>>> matching(String pattern, RequestAccess user) {
    MatchingTopics matching = new MatchingTopics(pattern, patterns);
    return () ->
        matching
            .among(parts.metadata().topicNames())
            .thenApplyAsync(
                topics ->
                    topics.stream()
                        .filter(
                            topic ->
                                user.allowsQuietly(AclOperation.READ, ResourceType.TOPIC, topic))
                        .collect(Collectors.toSet()),
                threads);
  }

  private CompletionStage<Boolean> end(Key key, Entry entry) {
    if (!consumers.remove(key, entry)) {
      return CompletableFuture.completedFuture(false);
    }
    limit.remove(entry.owner.toString());
    return entry.consumer.close();
  }

  /** Ends all consumers, so that others of their groups get the partitions soon. */
  CompletionStage<Void> close() {
    List<CompletableFuture<Boolean>> ends = new ArrayList<>();
    consumers.forEach((key, entry) -> ends.add(end(key, entry).toCompletableFuture()));
    return CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, CLOSE_MS_MAX, TimeUnit.MILLISECONDS);
  }

  /** Sends heartbeats as long as the consumer is used. */
  private void tend(Key key, Entry entry) {
    if (consumers.get(key) != entry) {
      return;
    }
    if (clock.nanoTime() - entry.usedNanos > IDLE_NANOS) {
      var unused = end(key, entry);
      return;
    }
    var unused =
        CompletableFuture.completedFuture(entry)
            .thenCompose(this::beat)
            .whenComplete((next, failure) -> later(pauseMs(next), () -> tend(key, entry)));
  }

  private static long pauseMs(@Nullable Next next) {
    return next == Next.WAIT ? HEARTBEAT_MS : next == Next.SEND_NOW ? 0 : RETRY_MS;
  }

  private void later(long ms, Runnable task) {
    CompletableFuture.delayedExecutor(ms, TimeUnit.MILLISECONDS, threads).execute(task);
  }
}
