package dev.ritsem.service.rest.consume;

import dev.ritsem.base.ShellWords;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.client.internal.browse.TopicReader;
import dev.ritsem.service.rest.consume.ConsumerCall.Reply;
import dev.ritsem.service.rest.format.EmbeddedFormat;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a client's requests to one consumer, with the client's permissions. One at a time.
 */
final class ConsumerRequests {
  /** The size limit of a response to another node. */
  private static final int BYTES_MAX = 1_000_000;

  /** A client that asks for records learns sooner which partitions it has. */
  private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final int NOT_ACCEPTABLE = 406;
  private static final int WRONG_FORMAT = 40_601;
  private static final int OK = 200;

  private final HttpConsumer consumer;
  private final HttpConsumers.Parts parts;

  /** When the subscription was last refreshed. */
  private long refreshedNanos;

  ConsumerRequests(HttpConsumer consumer, HttpConsumers.Parts parts) {
    this.consumer = consumer;
    this.parts = parts;
    this.refreshedNanos = parts.clock().nanoTime();
  }

  CompletionStage<Reply> run(ConsumerCall call, RequestAccess user) {
    consumer.requireNotAborted();
    ConsumerOperation operation = call.operation();
    ConsumerBody body = ConsumerBody.parse(call.body());
    return switch (operation) {
      case SUBSCRIBE -> subscribe(body, user).thenApply(ConsumerRequests::done);
      case SUBSCRIPTION ->
          consumer.subscription().thenApply(topics -> json(Map.of("topics", topics)));
      case UNSUBSCRIBE -> consumer.assign(Set.of()).thenApply(ConsumerRequests::done);
      case ASSIGN -> {
        requireRead(body.partitions(), user);
        yield consumer.assign(body.partitions()).thenApply(ConsumerRequests::done);
      }
      case ASSIGNMENT ->
          consumer
              .partitions()
              .thenApply(partitions -> json(Map.of("partitions", described(partitions))));
      case READ ->
          // One that fails is repeated soon.
          refreshIfDue().exceptionally(failure -> null).thenCompose(refreshed -> read(call, user));
      case COMMIT -> {
        requireRead(body.commits().keySet(), user);
        yield consumer.commit(body.commits()).thenApply(ConsumerRequests::done);
      }
      case COMMITTED -> {
        requireRead(body.partitions(), user);
        yield consumer
            .committed(body.partitions())
            .thenApply(offsets -> json(Map.of("offsets", described(offsets))));
      }
      case SEEK -> {
        requireRead(body.positions().keySet(), user);
        yield consumer.seek(body.positions()).thenApply(ConsumerRequests::done);
      }
      case SEEK_START -> seek(body, TopicReader.START, user);
      case SEEK_END -> seek(body, TopicReader.END, user);
      case CREATE, DELETE ->
          throw new IllegalStateException(
              operation + " is not an operation on an existing consumer");
    };
  }

  /**
   * Ends a request that was answered. The next one must wait for this, whichever node it comes
   * through, because it depends on whether the client has the records.
   */
  CompletionStage<Void> settle(ConsumerCall call, Reply reply, CompletionStage<Boolean> delivered) {
    if (call.operation() != ConsumerOperation.READ || reply.status() != OK) {
      return CompletableFuture.completedFuture(null);
    }
    // Even a read without records may have passed markers and aborted transactions.
    return reply.isEmptyList()
        ? consumer.confirmRead()
        : delivered.thenCompose(isDelivered ->
            isDelivered ? consumer.confirmRead() : CompletableFuture.completedFuture(null));
  }

  private CompletionStage<Void> refreshIfDue() {
    long now = parts.clock().nanoTime();
    if (now - refreshedNanos < REFRESH_NANOS) {
      return CompletableFuture.completedFuture(null);
    }
    refreshedNanos = now;
    return consumer.refreshSubscription();
  }

  /** See {@link HttpConsumer#abort}. */
  void abort() {
    consumer.abort();
  }

  /** Commits what is due, and leaves the group. */
  CompletionStage<Reply> close() {
    return consumer.close().thenApply(ConsumerRequests::done);
  }

  private static Reply done(@Nullable Void nothing) {
    return Reply.noContent();
  }

  private static Reply json(Object value) {
    return Reply.of(HttpReply.json(value));
  }

  private static List<Map<String, Object>> described(Collection<TopicPartition> partitions) {
    return partitions.stream()
        .map(one -> Map.<String, Object>of("topic", one.topic(), "partition", one.partition()))
        .toList();
  }

  private static List<Map<String, Object>> described(Map<TopicPartition, Long> offsets) {
    return offsets.entrySet().stream()
        .map(one ->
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

  private CompletionStage<Reply> seek(ConsumerBody body, long timestamp, RequestAccess user) {
    Set<TopicPartition> partitions = body.partitions();
    requireRead(partitions, user);
    return parts
        .consumers()
        .reader()
        .offsets(partitions, timestamp)
        .thenCompose(found -> consumer.seek(requireAll(partitions, found)))
        .thenApply(ConsumerRequests::done);
  }

  private static Map<TopicPartition, Long> requireAll(
      Set<TopicPartition> partitions, Map<TopicPartition, Long> offsets) {
    for (TopicPartition partition : partitions) {
      if (!offsets.containsKey(partition)) {
        throw new LeaderNotAvailableException(
            "No position was changed, because %s has no leader at the moment or does not exist. Try again"
                .formatted(partition));
      }
    }
    return offsets;
  }

  private CompletionStage<Reply> read(ConsumerCall call, RequestAccess user) {
    String type = consumer.options().type();
    String accepted = call.accepted();
    if (accepted.contains(EmbeddedFormat.TYPE_PREFIX)
        && !accepted.contains(type)
        && !accepted.contains(EmbeddedFormat.PLAIN_TYPE)) {
      throw new HttpException(
          NOT_ACCEPTABLE,
          WRONG_FORMAT,
          "This consumer returns %s, not %s".formatted(type, accepted));
    }

    return consumer
        .readable()
        .thenComposeAsync(
            positions -> {
              requireRead(positions.keySet(), user);
              return consumer.read(
                  // The assignment can change until the read has its turn.
                  assigned ->
                      CompletableFuture.runAsync(
                          () -> requireRead(assigned, user), parts.threads().of(user.account())),
                  (int) Math.max(1, Math.min(BYTES_MAX, call.bytesMax())));
            },
            parts.threads().of(user.account()))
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

  private CompletionStage<Void> subscribe(ConsumerBody body, RequestAccess user) {
    Set<String> topics = body.topics();
    topics.forEach(topic -> requireRead(topic, user));
    Supplier<CompletionStage<Set<String>>> wanted =
        topics.isEmpty()
            ? matching(body.pattern(), user)
            : () -> CompletableFuture.completedFuture(topics);
    return consumer.subscribe(wanted);
  }

  /**
   * The topics that a pattern matches and the user may read; looked up again while the client
   * polls.
   */
  private Supplier<CompletionStage<Set<String>>> matching(String pattern, RequestAccess user) {
    MatchingTopics matching = new MatchingTopics(pattern, user.account(), parts.patterns());
    return () ->
        matching
            .among(parts.consumers().metadata().topicNames())
            .thenApplyAsync(
                topics ->
                    topics.stream()
                        .filter(topic ->
                            user.allowsQuietly(AclOperation.READ, ResourceType.TOPIC, topic))
                        .collect(Collectors.toSet()),
                parts.threads().of(user.account()));
  }
}
