package dev.ritsem.broker.security.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.broker.metadata.controller.Policies;
import dev.ritsem.broker.metadata.controller.PolicyCheck;
import dev.ritsem.broker.metadata.controller.PolicyCheck.ConfigCheck;
import dev.ritsem.broker.metadata.controller.PolicyCheck.NewTopicCheck;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The operator's classes that check new topics and configs: Kafka's {@link CreateTopicPolicy}
 * (KIP-108) and {@link AlterConfigPolicy} (KIP-133).
 *
 * <p>They see one request at a time, as in Kafka. But a call that takes long delays no other
 * request: the next one then runs beside it. One account can hold only a part of the threads.
 */
public final class PolicyPlugins implements Policies, AutoCloseable {
  static final Setting<String> CREATE_TOPIC_POLICY =
      Setting.ofString("create.topic.policy.class.name", "")
          .documentation(
              "An implementation of Kafka's CreateTopicPolicy that validates new topics. It runs"
                  + " on the controller, so install it on all voters.")
          .build();

  static final Setting<String> ALTER_CONFIG_POLICY =
      Setting.ofString("alter.config.policy.class.name", "")
          .documentation(
              "An implementation of Kafka's AlterConfigPolicy that validates changes to topic,"
                  + " broker and group configs. It runs on the controller, so install it on all"
                  + " voters.")
          .build();

  private static final Logger logger = LoggerFactory.getLogger("Policies");

  /** How long a request waits for the policies. */
  private static final Duration LIMIT = Duration.ofSeconds(20);

  /** How long the call for another request may delay this one. */
  private static final Duration WAIT_LIMIT = Duration.ofMillis(500);

  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

  /** Calls at a time if some take long. */
  private static final int CALLS_MAX = 16;

  private static final int ACCOUNT_CALLS_MAX = CALLS_MAX / 4;

  private final @Nullable CreateTopicPolicy newTopics;
  private final @Nullable AlterConfigPolicy configs;
  private final Duration limit;
  private final FairExecutor threads =
      FairExecutor.inOrder(IdleThreads.of("ritsem-policies", CALLS_MAX), CALLS_MAX);

  /** The calls of each account that run, or wait for a thread. */
  private final Limiter<String> calls = new Limiter<>();

  private final Semaphore permit = new Semaphore(1);

  PolicyPlugins(
      @Nullable CreateTopicPolicy newTopics, @Nullable AlterConfigPolicy configs, Duration limit) {
    this.newTopics = newTopics;
    this.configs = configs;
    this.limit = limit;
  }

  /**
   * Makes the classes that the settings name; null if they name none.
   *
   * @throws SettingsException if one cannot be used
   */
  public static @Nullable PolicyPlugins of(Settings settings) {
    CreateTopicPolicy newTopics = plugin(settings, CREATE_TOPIC_POLICY, CreateTopicPolicy.class);
    AlterConfigPolicy configs = plugin(settings, ALTER_CONFIG_POLICY, AlterConfigPolicy.class);
    return newTopics == null && configs == null
        ? null
        : new PolicyPlugins(newTopics, configs, LIMIT);
  }

  // A plugin may fail in any way; its name helps to find out why.
  private static <T extends Configurable> @Nullable T plugin(
      Settings settings, Setting<String> setting, Class<T> type) {
    String name = settings.get(setting).strip();
    if (name.isEmpty()) {
      return null;
    }
    try {
      T policy = Utils.newInstance(name, type);
      policy.configure(new HashMap<>(settings.originals()));
      return policy;
    } catch (ClassNotFoundException e) {
      throw new SettingsException(
          "%s: class %s not found; add its jar to CLASSPATH".formatted(setting.name(), name), e);
    } catch (RuntimeException e) {
      throw new SettingsException(
          "%s: %s cannot be used: %s".formatted(setting.name(), name, e), e);
    }
  }

  @Override
  public CompletionStage<Map<PolicyCheck, Optional<WireException>>> evaluate(
      String account, List<PolicyCheck> checks) {
    CompletableFuture<Map<PolicyCheck, Optional<WireException>>> verdicts =
        new CompletableFuture<>();
    FutureTask<Boolean> call = new FutureTask<>(() -> verdicts.complete(evaluateNow(checks)));
    FairExecutor.Place place = threads.place(account);
    Runnable start = () -> place.execute(() -> run(account, call));
    calls.runWhenFree(account, ACCOUNT_CALLS_MAX, start);
    return verdicts
        .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(late -> {
          // A call that has begun counts until it returns: it may ignore the interrupt.
          if (!calls.withdraw(account, ACCOUNT_CALLS_MAX, start) && place.leave()) {
            calls.release(account, 1);
          }
          call.cancel(/* mayInterruptIfRunning= */ true);
          logger.warn("Policy validation timed out after {}: {}", limit, checks);
          return refused(checks, "The policy did not respond in time.");
        });
  }

  private void run(String account, Runnable call) {
    try {
      call.run();
    } finally {
      calls.release(account, 1);
    }
  }

  private static Map<PolicyCheck, Optional<WireException>> refused(
      List<PolicyCheck> checks, String reason) {
    Map<PolicyCheck, Optional<WireException>> refusals = new HashMap<>();
    checks.forEach(check ->
        refusals.put(check, Optional.of(new WireException(ErrorCode.POLICY_VIOLATION, reason))));
    return refusals;
  }

  private Map<PolicyCheck, Optional<WireException>> evaluateNow(List<PolicyCheck> checks)
      throws InterruptedException {
    boolean alone = permit.tryAcquire(WAIT_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    try {
      Map<PolicyCheck, Optional<WireException>> verdicts = new HashMap<>();
      checks.forEach(check -> verdicts.put(check, refusal(check)));
      return verdicts;
    } finally {
      if (alone) {
        permit.release();
      }
    }
  }

  // A policy may fail in any way, which must not harm other requests.
  private Optional<WireException> refusal(PolicyCheck check) {
    try {
      if (check instanceof NewTopicCheck topic && newTopics != null) {
        newTopics.validate(metadata(topic));
      } else if (check instanceof ConfigCheck changed && configs != null) {
        configs.validate(metadata(changed));
      }
      return Optional.empty();
    } catch (ConfigException e) {
      return refusal(ErrorCode.INVALID_CONFIG, e.getMessage());
    } catch (Throwable e) {
      HeapExhaustion.report(e);
      ApiError error = ApiError.fromThrowable(e);
      if (error.error() == Errors.UNKNOWN_SERVER_ERROR) {
        logger.error("A policy failed for {}", check, e);
      }
      return refusal(ErrorCode.of(error.error().code()), error.messageWithFallback());
    }
  }

  private static Optional<WireException> refusal(ErrorCode error, @Nullable String message) {
    return Optional.of(
        message == null ? new WireException(error) : new WireException(error, message));
  }

  private static CreateTopicPolicy.RequestMetadata metadata(NewTopicCheck topic) {
    if (topic.assignments().isEmpty()) {
      return new CreateTopicPolicy.RequestMetadata(
          topic.name(),
          topic.partitions(),
          (short) topic.replicationFactor(),
          null,
          topic.configs());
    }
    Map<Integer, List<Integer>> assignments = new HashMap<>();
    for (int partition = 0; partition < topic.assignments().size(); partition++) {
      assignments.put(partition, topic.assignments().get(partition));
    }
    return new CreateTopicPolicy.RequestMetadata(
        topic.name(), null, null, assignments, topic.configs());
  }

  private static AlterConfigPolicy.RequestMetadata metadata(ConfigCheck check) {
    ConfigResource.Type type =
        switch (check.resource()) {
          case TOPIC -> ConfigResource.Type.TOPIC;
          case BROKER -> ConfigResource.Type.BROKER;
          case GROUP -> ConfigResource.Type.GROUP;
          case CLIENT_METRICS -> ConfigResource.Type.CLIENT_METRICS;
        };
    return new AlterConfigPolicy.RequestMetadata(
        new ConfigResource(type, check.name()), check.changed());
  }

  /** Closes the classes, when there is no controller that calls them. Waits a limited time. */
  @Override
  public void close() {
    CompletableFuture.runAsync(
            () -> {
              Utils.closeQuietly(newTopics, CREATE_TOPIC_POLICY.name());
              Utils.closeQuietly(configs, ALTER_CONFIG_POLICY.name());
            },
            IdleThreads.of("ritsem-policies-end", 1))
        .completeOnTimeout(null, CLOSE_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }
}
