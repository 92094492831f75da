package dev.ritsem.broker.log;

import dev.ritsem.base.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/**
 * A log with offsets in the checkpoint files of its directory: a {@link Log}, or a {@link
 * ClosedLog} that was not opened yet.
 */
public interface Checkpointed {
  TopicIdPartition id();

  /** Everything below this offset survives a crash of the machine. */
  long recoveryPoint();

  long highWatermark();

  long logStartOffset();

  /** Whether the log is short, and its old checkpoints may be the only evidence of that. */
  default boolean hasUnjournaledLoss() {
    return false;
  }

  /** The state in which the log was closed; null if the next start must open it. */
  @Nullable ClosedLog closed();
}
