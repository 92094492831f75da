package dev.ritsem.broker.metadata.history;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.wire.calls.RecordedChange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares each image with the one before. Every node does so, and keeps what is not recorded yet:
 * if the controller moves, its next node records the rest. Every node also logs the changes of
 * leaders. Not thread-safe.
 */
public final class HistoryRecorder {
  private static final Logger logger = LoggerFactory.getLogger("Leaders");

  private static final int WAITING_MAX = 100;

  private final BrokerId self;
  private final Clock clock;
  private final DynamicBrokerSettings settings;
  private final Deque<Comparison> waiting = new ArrayDeque<>();
  private @Nullable ClusterImage last;

  /** The changes between two images. */
  private record Comparison(long before, long after, List<RecordedChange> changes) {
    /**
     * The changes that neither the controller nor another node, which compares at other times, has
     * recorded.
     */
    List<RecordedChange> without(HistoryImage recorded) {
      Map<String, List<RecordedChange>> newer =
          recorded.changes().stream()
              .filter(one -> one.version() > before)
              .collect(Collectors.groupingBy(RecordedChange::subject));
      return changes.stream()
          .filter(change ->
              newer.getOrDefault(change.subject(), List.of()).stream()
                  .noneMatch(one -> one.covers(change)))
          .toList();
    }

    /** The latest of these changes, as many as the history keeps. */
    Comparison latestWithout(HistoryImage recorded) {
      List<RecordedChange> left = without(recorded);
      int extra = Math.max(0, left.size() - HistoryImage.KEPT);
      return new Comparison(before, after, left.stream().skip(extra).toList());
    }
  }

  /**
   * @param settings of brokers, some of which are secrets
   */
  public HistoryRecorder(BrokerId self, Clock clock, DynamicBrokerSettings settings) {
    this.self = self;
    this.clock = clock;
    this.settings = settings;
  }

  /** Takes the first image, with which the next one is compared; later calls do nothing. */
  public void begin(ClusterImage image) {
    if (last == null) {
      last = image;
    }
  }

  /**
   * Compares an image with the one before.
   *
   * @return what this node has to record now: nothing, unless it has the controller
   */
  public List<RecordedChange> update(ClusterImage image) {
    ClusterImage before = last;
    last = image;
    HistoryImage recorded = HistoryImage.of(image);
    if (before != null && before.version() < image.version()) {
      List<RecordedChange> changes = ImageChanges.between(before, image, clock.nowMs(), settings);
      changes.stream()
          .filter(change -> change.kind().equals(RecordedChange.LEADER))
          .forEach(change -> logger.info("{}: {}", change.subject(), change.text()));
      if (!changes.isEmpty()) {
        waiting.add(
            new Comparison(before.version(), image.version(), changes).latestWithout(recorded));
      }
      if (waiting.size() > WAITING_MAX) {
        waiting.remove();
      }
    }
    waiting.removeIf(one -> one.after() <= recorded.version() || one.without(recorded).isEmpty());
    while (waiting.stream().mapToInt(one -> one.changes().size()).sum() > HistoryImage.KEPT) {
      waiting.remove();
    }
    if (!self.equals(image.controllerId())) {
      return List.of();
    }
    List<RecordedChange> mine = new ArrayList<>();
    waiting.forEach(one -> mine.addAll(one.without(recorded)));
    return List.copyOf(mine);
  }
}
