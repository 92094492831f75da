package dev.ritsem.broker.metadata.history;

import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.wire.calls.RecordedChange;
import java.time.Duration;
import java.util.List;

/** A request to the controller about the history of changes. */
public sealed interface HistoryRequest<R> extends ControllerRequest<R> {
  /** Adds changes. The response is how many of them were new. */
  record RecordChanges(List<RecordedChange> changes) implements HistoryRequest<Integer> {
    public RecordChanges {
      changes = List.copyOf(changes);
    }

    @Override
    public Duration timeout() {
      return SHORT_TIMEOUT;
    }
  }
}
