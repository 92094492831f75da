package dev.ritsem.multijvm.differential;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiKeys;

/** Plays scenarios at Apache Kafka and at Ritsem, step by step, and compares the answers. */
final class Duel {
  private static final int TRIES = 12;
  private static final long PAUSE_NANOS = Duration.ofMillis(5).toNanos();

  private static final Set<ApiKeys> CHANGING_TOPICS =
      EnumSet.of(ApiKeys.CREATE_TOPICS, ApiKeys.DELETE_TOPICS, ApiKeys.CREATE_PARTITIONS);

  /** APIs that change nothing, so their requests can be repeated. */
  private static final Set<ApiKeys> READING =
      EnumSet.of(
          ApiKeys.LIST_OFFSETS,
          ApiKeys.METADATA,
          ApiKeys.OFFSET_FETCH,
          ApiKeys.FIND_COORDINATOR,
          ApiKeys.DESCRIBE_GROUPS,
          ApiKeys.LIST_GROUPS,
          ApiKeys.OFFSET_FOR_LEADER_EPOCH,
          ApiKeys.DESCRIBE_CONFIGS,
          ApiKeys.DESCRIBE_LOG_DIRS,
          ApiKeys.DESCRIBE_PRODUCERS,
          ApiKeys.DESCRIBE_TRANSACTIONS,
          ApiKeys.LIST_TRANSACTIONS,
          ApiKeys.CONSUMER_GROUP_DESCRIBE,
          ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
          ApiKeys.LIST_PARTITION_REASSIGNMENTS,
          ApiKeys.DESCRIBE_CLUSTER);

  /**
   * How far a scenario went.
   *
   * @param played how many of its steps were played
   * @param differences those of the last step that are not known; empty if there are none
   */
  record Outcome(Scenario scenario, int played, List<Difference> differences) {
    boolean isEqual() {
      return differences.isEmpty();
    }

    @Override
    public String toString() {
      StringBuilder text = new StringBuilder();
      differences.forEach(difference -> text.append(difference).append('\n'));
      return text.append("  in scenario ")
          .append(scenario.seed())
          .append(", step ")
          .append(played)
          .append(": ")
          .append(scenario.steps().get(played - 1))
          .append('\n')
          .toString();
    }
  }

  private final InetSocketAddress kafka;
  private final InetSocketAddress ritsem;
  private final Predicate<Difference> isKnown;

  Duel(InetSocketAddress kafka, InetSocketAddress ritsem, Predicate<Difference> isKnown) {
    this.kafka = kafka;
    this.ritsem = ritsem;
    this.isKnown = isKnown;
  }

  /**
   * Plays the scenario up to the first step with an unlisted difference, or with different states
   * of the servers: later differences would follow from it.
   *
   * @param answerLimit after which a server counts as one that does not answer
   */
  Outcome play(Scenario scenario, Duration answerLimit) throws IOException {
    try (Opponent left = new Opponent(kafka, answerLimit);
        Opponent right = new Opponent(ritsem, answerLimit)) {
      Outcome outcome = play(scenario, left, right);
      left.deleteTopics(scenario.names());
      right.deleteTopics(scenario.names());
      return outcome;
    }
  }

  private Outcome play(Scenario scenario, Opponent left, Opponent right) throws IOException {
    for (int i = 0; i < scenario.steps().size(); i++) {
      Step step = scenario.steps().get(i);
      List<Difference> all = play(step, scenario.names(), left, right);
      if (CHANGING_TOPICS.contains(step.api())) {
        settle(scenario.names(), left, right);
      }
      List<Difference> unknown = unknown(all);
      if (!unknown.isEmpty() || (!READING.contains(step.api()) && isInState(all))) {
        return new Outcome(scenario, i + 1, unknown);
      }
    }
    return new Outcome(scenario, scenario.steps().size(), List.of());
  }

  /**
   * Apache Kafka responds before its broker has applied a change: repeats a request to both until
   * the responses are equal.
   */
  private static void settle(Names names, Opponent left, Opponent right) throws IOException {
    Step topics = Beginning.allTopics();
    for (int i = 1; i <= TRIES; i++) {
      left.send(topics);
      right.send(topics);
      JsonNode leftAnswer = left.receive(topics);
      JsonNode rightAnswer = right.receive(topics);
      if (compare(topics, names, left, leftAnswer, right, rightAnswer).isEmpty()) {
        return;
      }
      LockSupport.parkNanos(PAUSE_NANOS * i);
    }
  }

  private static boolean isInState(List<Difference> differences) {
    return differences.stream().anyMatch(Difference::isInOutcome);
  }

  private List<Difference> unknown(List<Difference> differences) {
    return differences.stream().anyMatch(Difference::isFaultOfKafka)
        ? List.of()
        : differences.stream().filter(isKnown.negate()).toList();
  }

  private List<Difference> play(Step step, Names names, Opponent left, Opponent right)
      throws IOException {
    left.send(step);
    right.send(step);
    JsonNode leftAnswer = left.receive(step);
    JsonNode rightAnswer = right.receive(step);
    List<Difference> differences = compare(step, names, left, leftAnswer, right, rightAnswer);
    for (int i = 1; i < TRIES && !unknown(differences).isEmpty(); i++) {
      boolean isReading = isReading(step);
      boolean againLeft = isReading || PassingErrors.areIn(leftAnswer);
      boolean againRight = isReading || PassingErrors.areIn(rightAnswer);
      if (!againLeft && !againRight) {
        break;
      }
      LockSupport.parkNanos(PAUSE_NANOS * i);
      if (againLeft) {
        leftAnswer = left.retry(step, leftAnswer);
      }
      if (againRight) {
        rightAnswer = right.retry(step, rightAnswer);
      }
      differences = compare(step, names, left, leftAnswer, right, rightAnswer);
    }
    return differences;
  }

  private static List<Difference> compare(
      Step step,
      Names names,
      Opponent left,
      JsonNode leftAnswer,
      Opponent right,
      JsonNode rightAnswer) {
    return Difference.between(
        step.name(), left.comparable(leftAnswer, names), right.comparable(rightAnswer, names));
  }

  /** Whether the step can be repeated; a fetch request can if it has no session. */
  private static boolean isReading(Step step) {
    JsonNode session = step.body().path("sessionId");
    return READING.contains(step.api())
        || (step.api() == ApiKeys.FETCH && (session.isMissingNode() || session.asInt(-1) == 0));
  }
}
