package dev.ritsem.broker.server.handler.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.InternalTopic;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.delivery.DelayedDelivery;
import dev.ritsem.broker.server.handler.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the internal topics of streams groups with the permissions and quotas of the member whose
 * heartbeat needs them. A failure is remembered for a while, and later heartbeats show it.
 * Thread-safe; does not block.
 */
public final class InternalTopicCreation {
  private static final Logger log = LoggerFactory.getLogger(InternalTopicCreation.class);
  private static final Duration CREATION_LIMIT = Duration.ofSeconds(10);

  /** How long a topic is not created again after a failure. */
  private static final Duration FAILURE_PAUSE = Duration.ofSeconds(10);

  private static final int REASON_LENGTH_MAX = 500;

  /** Of the topics that were not created. Each heartbeat repeats them. */
  private static final int NAMED_TOPICS_MAX = 10;

  /**
   * Topics with a running or failed creation; more wait for a later heartbeat. No account pays for
   * them, and each takes up to 1.4 KB.
   */
  private static final int TOPICS_MAX = 1_000;

  /** Accounts with fewer topics share a reserve of as many again. */
  private static final int FEW_TOPICS = 20;

  private static final int ANY_VERSION = 0;

  private final Controller controller;
  private final Clock clock;
  private final Map<String, Attempt> attempts = new ConcurrentHashMap<>();

  /**
   * A creation that runs or has failed.
   *
   * @param failure null while it runs
   */
  private record Attempt(String account, long endNanos, @Nullable String failure) {}

  public InternalTopicCreation(Controller controller, Clock clock) {
    this.controller = controller;
    this.clock = clock;
  }

  /** Creates the topics, and returns why some could not be created; null without failures. */
  public @Nullable String create(List<InternalTopic> topics, RequestContext context) {
    RequestAccess access = context.access();
    if (!access.allowsQuietlyOnCluster(AclOperation.CREATE)) {
      List<String> denied =
          topics.stream()
              .map(InternalTopic::name)
              .filter(name -> !access.allows(AclOperation.CREATE, ResourceType.TOPIC, name))
              .limit(NAMED_TOPICS_MAX)
              .toList();
      if (!denied.isEmpty()) {
        return "Unauthorized to CREATE on topics %s.".formatted(String.join(", ", denied));
      }
    }
    try {
      for (InternalTopic topic : topics) {
        topic
            .configs()
            .forEach(
                (name, value) -> DelayedDelivery.checkConfig(access, topic.name(), name, value));
      }
    } catch (WireException refused) {
      return "Creation failed: %s.".formatted(refused.getMessage());
    }
    long now = clock.nanoTime();
    attempts.values().removeIf(attempt -> attempt.endNanos() - now < 0);
    String account = access.account();
    long own = attempts.values().stream().filter(one -> one.account().equals(account)).count();
    List<NewTopic> missing = new ArrayList<>();
    Map<String, String> failures = new LinkedHashMap<>();
    for (InternalTopic topic : topics) {
      Attempt running = new Attempt(account, now + CREATION_LIMIT.toNanos(), null);
      int topicsMax = own + missing.size() < FEW_TOPICS ? 2 * TOPICS_MAX : TOPICS_MAX;
      Attempt before =
          attempts.size() < topicsMax
              ? attempts.putIfAbsent(topic.name(), running)
              : attempts.getOrDefault(topic.name(), running);
      if (before == null) {
        missing.add(newTopic(topic));
      } else if (before.failure() != null && failures.size() < NAMED_TOPICS_MAX) {
        failures.put(topic.name(), before.failure());
      }
    }
    if (!missing.isEmpty()) {
      Callbacks.onComplete(
          controller
              .onBehalfOf(access.client(), account)
              .ask(
                  new CreateTopics(missing, false, context.mutationClient(ANY_VERSION)),
                  CREATION_LIMIT),
          (results, failure) -> ended(account, missing, results, failure));
    }
    return failures.isEmpty()
        ? null
        : "Creation failed: "
            + String.join(
                ", ",
                failures.entrySet().stream()
                    .map(entry -> entry.getKey() + " (" + entry.getValue() + ")")
                    .toList())
            + ".";
  }

  private static NewTopic newTopic(InternalTopic topic) {
    Map<String, @Nullable String> configs = new LinkedHashMap<>(topic.configs());
    int replicas = topic.replicationFactor();
    return new NewTopic(
        topic.name(), topic.partitions(), replicas == 0 ? NewTopic.USE_DEFAULT : replicas, configs);
  }

  private void ended(
      String account,
      List<NewTopic> topics,
      @Nullable List<TopicResult> results,
      @Nullable Throwable failure) {
    Map<String, String> failures = new LinkedHashMap<>();
    if (results == null) {
      Refusal refusal =
          Refusal.of(failure == null ? new IllegalStateException("no result") : failure);
      topics.forEach(topic -> failures.put(topic.name(), cut(refusal.toString())));
    } else {
      for (TopicResult result : results) {
        String name = String.valueOf(result.name());
        if (result.succeeded() || result.error() == ErrorCode.TOPIC_ALREADY_EXISTS) {
          attempts.remove(name);
        } else {
          failures.put(name, cut(result.error() + ": " + result.message()));
        }
      }
    }
    long endNanos = clock.nanoTime() + FAILURE_PAUSE.toNanos();
    failures.forEach((topic, why) -> attempts.put(topic, new Attempt(account, endNanos, why)));
    failures.entrySet().stream()
        .findFirst()
        .ifPresent(first ->
            log.warn(
                "{} of {} internal topics were not created, such as {}: {}",
                failures.size(),
                topics.size(),
                first.getKey(),
                first.getValue()));
  }

  /** A reason is kept, and may quote a config of any length. */
  private static String cut(String reason) {
    return reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX));
  }
}
