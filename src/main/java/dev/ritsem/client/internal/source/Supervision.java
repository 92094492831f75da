package dev.ritsem.client.internal.source;

import akka.Done;
import akka.stream.stage.AsyncCallback;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.client.AssignmentHandler;
import dev.ritsem.client.AssignmentStart;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.consumer.PartitionAssignment;
import dev.ritsem.client.internal.consumer.Position;
import dev.ritsem.client.internal.group.AssignedPartition;
import dev.ritsem.client.internal.group.GroupConsumerCore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Calls an {@link AssignmentHandler} from a stage, and passes its results to the group's core.
 *
 * @param <A> type of the attachments
 */
final class Supervision<A> {
  /** A result of the handler. */
  sealed interface Answer<A> {}

  /** The start positions of these partitions, or a failure; the other one is null. */
  record Starts<A>(
      List<AssignedPartition> asked,
      @Nullable Map<TopicPartition, AssignmentStart<A>> starts,
      @Nullable Throwable failure)
      implements Answer<A> {}

  /** The handler agreed to the revocation of these partitions. */
  record Released<A>(List<AssignedPartition> asked) implements Answer<A> {}

  private final AssignmentHandler<A> handler;
  private final AsyncCallback<Answer<A>> answers;
  private final ClientConfig settings;
  private final Map<TopicPartition, A> attachments = new HashMap<>();

  /** Drained partitions whose source has not ended. */
  private final List<AssignedPartition> releasing = new ArrayList<>();

  Supervision(
      AssignmentHandler<A> handler, AsyncCallback<Answer<A>> answers, ClientConfig settings) {
    this.handler = handler;
    this.answers = answers;
    this.settings = settings;
  }

  /** The attachment of a partition. */
  Optional<A> attachment(TopicPartition partition) {
    return Optional.ofNullable(attachments.get(partition));
  }

  /**
   * Makes the calls that are due.
   *
   * @param running whether the source of an assignment still runs
   */
  void proceed(GroupConsumerCore core, long nowMs, Predicate<PartitionAssignment> running) {
    List<AssignedPartition> lost = core.takeLost();
    if (!lost.isEmpty()) {
      releasing.removeAll(lost);
      handler.onLost(names(lost));
    }
    releasing.addAll(core.takeReleasing());
    List<AssignedPartition> ended =
        releasing.stream().filter(partition -> !running.test(partition)).toList();
    if (!ended.isEmpty()) {
      releasing.removeAll(ended);
      askToRelease(ended);
    }
    List<AssignedPartition> assigned = core.takeNew(nowMs);
    if (!assigned.isEmpty()) {
      askForStarts(assigned);
    }
  }

  private void askForStarts(List<AssignedPartition> asked) {
    CompletionStage<Map<TopicPartition, AssignmentStart<A>>> assigned =
        handler.onAssigned(names(asked));
    Callbacks.onComplete(
        assigned, (starts, failure) -> answers.invoke(new Starts<>(asked, starts, failure)));
  }

  private void askToRelease(List<AssignedPartition> asked) {
    CompletionStage<Done> agreed = handler.onRevoked(names(asked));
    // A handler that fails has nothing more to do with the partition either.
    Callbacks.onComplete(agreed, (done, failure) -> answers.invoke(new Released<>(asked)));
  }

  private static Set<TopicPartition> names(List<AssignedPartition> partitions) {
    return partitions.stream().map(AssignedPartition::partition).collect(Collectors.toSet());
  }

  /**
   * The handler has answered.
   *
   * @return why the source cannot go on; null if it can
   */
  @Nullable RuntimeException onResponse(Answer<A> answer, GroupConsumerCore core) {
    if (answer instanceof Released<A> released) {
      released.asked().forEach(core::released);
      return null;
    }
    Starts<A> response = (Starts<A>) answer;
    Map<TopicPartition, AssignmentStart<A>> starts = response.starts();
    if (starts == null) {
      return new KafkaException(
          "The assignment handler failed for " + names(response.asked()), response.failure());
    }
    for (AssignedPartition partition : response.asked()) {
      AssignmentStart<A> start = starts.get(partition.partition());
      attachments.remove(partition.partition());
      if (start != null) {
        attachments.put(partition.partition(), start.attachment());
      }
      Optional<Position> begin =
          Optional.ofNullable(start)
              .flatMap(AssignmentStart::start)
              .map(at -> ReadPlans.start(at, settings));
      core.start(partition, begin);
    }
    return null;
  }
}
