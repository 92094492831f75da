package dev.ritsem.node.feature;

import dev.ritsem.calls.RecordedChange;
import dev.ritsem.metadata.history.HistoryRecorder;
import dev.ritsem.metadata.history.HistoryRequest.RecordChanges;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** The history of the cluster's changes, which the node with the controller records. */
public final class HistoryFeature implements Feature {
  /** Changes that come together are compared once. */
  private static final Duration COMPARE_DELAY = Duration.ofMillis(500);

  /** After the controller has not responded. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  @Override
  public void start(NodeContext node) {
    HistoryRecorder recorder =
        new HistoryRecorder(
            node.nodeId(), node.clock(), node.configuration().effective().dynamic());
    AtomicBoolean waiting = new AtomicBoolean();
    var subscription =
        node.cluster()
            .images()
            .subscribe(
                image -> {
                  recorder.begin(image);
                  compareLater(node, recorder, waiting, COMPARE_DELAY);
                });
    node.shutdown().onEnd(subscription::cancel);
  }

  /** One comparison is scheduled or recorded at a time. */
  private static void compareLater(
      NodeContext node, HistoryRecorder recorder, AtomicBoolean waiting, Duration delay) {
    if (waiting.compareAndSet(false, true)) {
      node.after(delay, () -> compare(node, recorder, waiting));
    }
  }

  private static void compare(NodeContext node, HistoryRecorder recorder, AtomicBoolean waiting) {
    List<RecordedChange> changes = recorder.update(node.images().current());
    if (changes.isEmpty()) {
      waiting.set(false);
      return;
    }
    var unused =
        node.cluster()
            .controller()
            .ask(new RecordChanges(changes))
            .whenComplete(
                (added, failure) -> {
                  waiting.set(false);
                  compareLater(
                      node, recorder, waiting, failure == null ? COMPARE_DELAY : RETRY_DELAY);
                });
  }
}
