package dev.ritsem.broker.security.access;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.metadata.controller.PolicyCheck;
import dev.ritsem.broker.metadata.controller.PolicyCheck.NewTopicCheck;
import dev.ritsem.node.internal.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class PolicyPluginsTest {
  private static final Duration LONG = Duration.ofSeconds(50);

  private static final PolicyCheck TOPIC = new NewTopicCheck("events", 1, 1, List.of(), Map.of());

  private static final PolicyCheck OTHER_TOPIC =
      new NewTopicCheck("orders", 1, 1, List.of(), Map.of());

  /** A policy that only validates. */
  private interface Rule extends CreateTopicPolicy {
    @Override
    default void configure(Map<String, ?> configs) {}

    @Override
    default void close() {}
  }

  @Test
  void aPolicyThatNeverReturnsRefusesItsRequest() throws Exception {
    CountDownLatch interrupted = new CountDownLatch(1);
    Rule endless =
        topic -> {
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            interrupted.countDown();
          }
        };
    try (PolicyPlugins policies = new PolicyPlugins(endless, null, Duration.ofMillis(20))) {
      // Repeated, because a busy machine may not even begin the call in time.
      await(() -> {
        WireException refusal = evaluate(policies, TOPIC).orElseThrow();
        assertThat(refusal.error()).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(refusal).hasMessageContaining("in time");
        return interrupted.getCount() == 0;
      });
    }
  }

  @Test
  void aSlowCallDelaysNoOtherRequest() throws Exception {
    CountDownLatch otherChecked = new CountDownLatch(1);
    Rule slow =
        topic -> {
          if (topic.topic().equals("events")) {
            uninterrupted(otherChecked);
          }
        };
    try (PolicyPlugins policies = new PolicyPlugins(slow, null, LONG)) {
      var first = policies.evaluate("eve", List.of(TOPIC)).toCompletableFuture();

      assertThat(evaluate(policies, OTHER_TOPIC)).isEmpty();
      assertThat(first).isNotDone();

      otherChecked.countDown();
      assertThat(first.get()).containsEntry(TOPIC, Optional.empty());
    }
  }

  @Test
  void theHangingCallsOfOneAccountLeaveThreadsToOthers() throws Exception {
    Semaphore mayEnd = new Semaphore(0);
    Rule hanging =
        topic -> {
          if (topic.topic().equals("events")) {
            mayEnd.acquireUninterruptibly();
          }
        };
    try (PolicyPlugins policies = new PolicyPlugins(hanging, null, LONG)) {
      var ofEve =
          Stream.generate(() -> policies.evaluate("eve", List.of(TOPIC))).limit(24).toList();
      var ofBob = policies.evaluate("bob", List.of(OTHER_TOPIC)).toCompletableFuture();

      assertThat(ofBob.get(10, TimeUnit.SECONDS)).containsEntry(OTHER_TOPIC, Optional.empty());
      await(() -> mayEnd.getQueueLength() == 4);

      mayEnd.release(24);
      for (var verdicts : ofEve) {
        assertThat(verdicts.toCompletableFuture().get()).containsEntry(TOPIC, Optional.empty());
      }
    } finally {
      mayEnd.release(24);
    }
  }

  @Test
  @Tag("pre-merge")
  void accountsTakeTurnsWhenAllThreadsAreBusy() throws Exception {
    Semaphore mayEnd = new Semaphore(0);
    Rule slow =
        topic -> {
          if (topic.topic().equals("events")) {
            mayEnd.acquireUninterruptibly();
          }
        };
    try (PolicyPlugins policies = new PolicyPlugins(slow, null, LONG)) {
      for (int i = 0; i < 16; i++) {
        var _ = policies.evaluate("user-" + i, List.of(TOPIC));
      }
      await(() -> mayEnd.getQueueLength() == 16);
      for (int i = 0; i < 8; i++) {
        var _ = policies.evaluate("eve", List.of(TOPIC));
      }
      var ofBob = policies.evaluate("bob", List.of(OTHER_TOPIC)).toCompletableFuture();

      mayEnd.release(2);

      assertThat(ofBob.get(10, TimeUnit.SECONDS)).containsEntry(OTHER_TOPIC, Optional.empty());
    } finally {
      mayEnd.release(24);
    }
  }

  @Test
  void anExceptionOfKafkaHasItsErrorCode() throws Exception {
    Rule rule =
        topic -> {
          throw new InvalidConfigurationException("no such class of service");
        };
    try (PolicyPlugins policies = new PolicyPlugins(rule, null, LONG)) {
      WireException refusal = evaluate(policies, TOPIC).orElseThrow();

      assertThat(refusal.error()).isEqualTo(ErrorCode.INVALID_CONFIG);
      assertThat(refusal).hasMessage("no such class of service");
    }
  }

  @Test
  void aClassThatCannotBeUsedIsNamedWithItsSetting() {
    assertThatThrownBy(() ->
            PolicyPlugins.of(
                NodeSettings.of(Map.of("create.topic.policy.class.name", "org.example.Policy"))))
        .isInstanceOf(SettingsException.class)
        .hasMessageStartingWith(
            "create.topic.policy.class.name: class org.example.Policy not found");
    assertThatThrownBy(() ->
            PolicyPlugins.of(
                NodeSettings.of(Map.of("alter.config.policy.class.name", "java.lang.String"))))
        .isInstanceOf(SettingsException.class)
        .hasMessageStartingWith("alter.config.policy.class.name: java.lang.String");
  }

  private static Optional<WireException> evaluate(PolicyPlugins policies, PolicyCheck check)
      throws Exception {
    return Objects.requireNonNull(
        policies.evaluate("eve", List.of(check)).toCompletableFuture().get().get(check));
  }

  private static void uninterrupted(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
