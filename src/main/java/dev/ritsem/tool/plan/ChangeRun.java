package dev.ritsem.tool.plan;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.apache.kafka.common.KafkaException;

/** Makes changes, many at a time, since each takes as long as the way to the cluster and back. */
public final class ChangeRun {
  private static final int AT_A_TIME = 100;

  private ChangeRun() {}

  /**
   * Makes the changes; those of one step end before the next step begins.
   *
   * @param failed gets the changes that fail. If it throws, no further ones are begun
   */
  public static void of(
      List<Change> changes, KafkaClusterWriter cluster, BiConsumer<Change, KafkaException> failed) {
    int begun = 0;
    while (begun < changes.size()) {
      Change first = changes.get(begun);
      List<Change> some =
          changes.stream()
              .skip(begun)
              .limit(AT_A_TIME)
              .takeWhile(change -> change.step() == first.step() && change.round() == first.round())
              .toList();
      make(some, cluster, failed);
      begun += some.size();
    }
  }

  private static void make(
      List<Change> changes, KafkaClusterWriter cluster, BiConsumer<Change, KafkaException> failed) {
    Map<Change, CompletionStage<?>> responses = new LinkedHashMap<>();
    for (Change change : changes) {
      try {
        responses.put(change, change.command().apply(cluster));
      } catch (KafkaException e) {
        failed.accept(change, e);
      }
    }
    responses.forEach((change, response) -> {
      try {
        AdminAnswers.get(response);
      } catch (KafkaException e) {
        failed.accept(change, e);
      }
    });
  }
}
