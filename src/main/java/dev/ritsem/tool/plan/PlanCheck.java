package dev.ritsem.tool.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;

/** Lets the cluster check the changes of a plan, before one of them is made. */
public final class PlanCheck {
  private PlanCheck() {}

  /**
   * Returns the plan with the problems that the cluster finds.
   *
   * @param checking changes nothing
   * @param isTrusted whether the worker may validate connectors. It runs their code with the real
   *     secrets, so a file could make it send a secret to any host
   */
  public static Plan check(
      Plan plan, WantedCluster wanted, KafkaClusterWriter checking, boolean isTrusted) {
    List<String> problems = new ArrayList<>(plan.problems());
    List<String> notices = new ArrayList<>(plan.notices());
    List<Change> checked =
        plan.changes().stream()
            .filter(change -> isTrusted || !configuresConnector(change))
            .toList();
    if (checked.size() < plan.changes().size()) {
      notices.add("Not checked: connector settings. 'ritsem apply' validates them first");
    }
    ChangeRun.of(
        checked,
        checking,
        (change, failure) -> {
          if (failure instanceof TimeoutException || failure instanceof DisconnectException) {
            throw failure;
          }
          if (failure instanceof AuthorizationException) {
            notices.add(
                "Not checked: %s: you are not authorized (%s)"
                    .formatted(change.title(), failure.getMessage()));
          } else {
            problems.add(
                "%s: cannot %s: %s%s"
                    .formatted(
                        place(change, wanted, failure),
                        change.title(),
                        failure.getMessage(),
                        nextStep(failure)));
          }
        });
    return new Plan(plan.changes(), plan.refused(), plan.extras(), problems, notices);
  }

  private static boolean configuresConnector(Change change) {
    return change.step() == Change.Step.CREATE_CONNECTOR
        || change.step() == Change.Step.CHANGE_CONNECTOR;
  }

  private static String nextStep(KafkaException problem) {
    return String.valueOf(problem.getMessage()).contains(TopicComparison.OWNER)
        ? ". Apache Kafka does not store topic owners: omit --owner"
        : "";
  }

  /** The line of the setting that the message names, or the first one of the document. */
  private static Object place(Change change, WantedCluster wanted, KafkaException problem) {
    WantedTopic topic = wanted.topics().get(change.name());
    SortedMap<String, WantedValue> config =
        topic != null && topic.place().equals(change.place()) ? topic.config() : null;
    String message = String.valueOf(problem.getMessage());
    if (config != null) {
      String named =
          config.keySet().stream()
              .filter(message::contains)
              .max(Comparator.comparingInt(String::length))
              .orElse("");
      WantedValue value = config.get(named);
      if (value != null) {
        return value.place();
      }
    }
    return Objects.requireNonNullElse(change.place(), "the files");
  }
}
