package dev.ritsem.broker.server.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DeadLetterTopicsTest {
  private static final String DEAD_LETTERS = "errors.deadletterqueue.group.enable";
  private static final String DELAYS = "ritsem.delayed.delivery.enable";

  private final CoreController controller = CoreController.ofBrokers(1);
  private final DeadLetterTopics topics =
      new DeadLetterTopics(
          controller.publisher(),
          (broker, api, request, version) -> {
            throw new AssertionError("unexpected request: " + api);
          },
          controller,
          Settings::defaults);

  @Test
  void aDelayTopicIsRefusedUnlessItsTargetOptsIn() {
    assertThat(problemOfDelayTopic("dlq.closed", Map.of(DELAYS, "true")))
        .contains("topic dlq.closed does not have " + DEAD_LETTERS);
    assertThat(problemOfDelayTopic("dlq.open", Map.of(DELAYS, "true", DEAD_LETTERS, "true")))
        .isNull();
  }

  @Test
  void blanksAroundAValueDoNotCount() {
    assertThat(problemOfDelayTopic("dlq.open", Map.of(DELAYS, "true", DEAD_LETTERS, "true ")))
        .isNull();
  }

  @Test
  void theTargetNeedsThePrefixToo() {
    assertThat(problemOfDelayTopic("dlq", Map.of(DELAYS, "true", DEAD_LETTERS, "true")))
        .contains("does not start with dlq.");
  }

  @Test
  void theSuffixHasNoMeaningWithoutDelayedDelivery() {
    assertThat(problemOfDelayTopic("dlq.flights", Map.of())).isNull();
  }

  private @Nullable String problemOfDelayTopic(String target, Map<String, String> targetConfigs) {
    controller.create(new NewTopic(target, 1, 1, targetConfigs));
    controller.create(new NewTopic(target + ".delayed", 1, 1, Map.of(DEAD_LETTERS, "true")));
    return topics.problem(target + ".delayed");
  }
}
