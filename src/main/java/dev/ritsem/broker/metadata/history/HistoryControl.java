package dev.ritsem.broker.metadata.history;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.Decisions;
import dev.ritsem.broker.metadata.controller.SubjectControl;
import dev.ritsem.broker.metadata.history.HistoryRequest.RecordChanges;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.wire.calls.RecordedChange;
import java.util.ArrayList;
import java.util.List;

/** The controller's decisions about the history of changes. */
public final class HistoryControl implements SubjectControl {
  /** Changes of one event, so that it fits into a write. */
  private static final int EVENT_CHANGES_MAX = 100;

  private final Clock clock;
  private final DynamicBrokerSettings settings;

  /**
   * @param settings of brokers, some of which are secrets
   */
  public HistoryControl(Clock clock, DynamicBrokerSettings settings) {
    this.clock = clock;
    this.settings = settings;
  }

  @Override
  public void register(Decisions decisions) {
    decisions.on(RecordChanges.class, HistoryControl::record);
  }

  /** Several nodes may have seen the same change, but only one has done it for a client. */
  private static ControllerResult<Integer> record(ClusterImage image, RecordChanges request) {
    long known = HistoryImage.of(image).version();
    List<RecordedChange> added =
        request.changes().stream()
            .filter(change -> change.client() != null || change.version() > known)
            .toList();
    return new ControllerResult<>(events(added), added.size());
  }

  /** Other changes are recorded later, by {@link HistoryRecorder}. */
  @Override
  public List<MetadataEvent> recordOf(
      ClusterImage before, ClusterImage after, List<MetadataEvent> change, String client) {
    return events(ImageChanges.of(client, before, after, change, clock.nowMs(), settings));
  }

  /** The events with the latest changes; earlier ones would not be kept. */
  private static List<MetadataEvent> events(List<RecordedChange> changes) {
    List<MetadataEvent> events = new ArrayList<>();
    for (int i = Math.max(0, changes.size() - HistoryImage.KEPT);
        i < changes.size();
        i += EVENT_CHANGES_MAX) {
      int end = Math.min(changes.size(), i + EVENT_CHANGES_MAX);
      events.add(new ChangesRecorded(changes.subList(i, end)));
    }
    return events;
  }
}
