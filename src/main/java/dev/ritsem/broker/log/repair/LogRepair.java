package dev.ritsem.broker.log.repair;

import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.producer.ProducerState;
import java.util.List;

/**
 * A change that removes damage from the files of a log. The log's writer has it run, and opens the
 * log again.
 */
public sealed interface LogRepair {
  /** Whether the repair was prepared for this log as it is now. */
  boolean isCurrent(Log log);

  /**
   * Closes the log in order, with the damage removed. Nothing else may use it for writing. Blocks.
   */
  void run(Log log);

  /**
   * Replaces damaged ranges.
   *
   * @param patches complete ones, in the order of their offsets
   */
  record Patch(List<SegmentPatch> patches) implements LogRepair {
    @Override
    public boolean isCurrent(Log log) {
      return patches.stream().allMatch(patch -> patch.isCurrent(log));
    }

    @Override
    public void run(Log log) {
      patches.forEach(patch -> log.copyMark().add(patch.offsets()));
      patches.forEach(SegmentPatch::correctEpochs);
      log.close();
      for (int i = patches.size() - 1; i >= 0; i--) {
        patches.get(i).apply();
      }
    }
  }

  /**
   * Restores the producer snapshot at the first local segment.
   *
   * @param producers the state before the offset, from the remote records
   */
  record FirstSnapshot(Log damaged, long offset, List<ProducerState> producers)
      implements LogRepair {
    @Override
    public boolean isCurrent(Log log) {
      return log == damaged && log.published().history().firstBase() == offset;
    }

    @Override
    public void run(Log log) {
      log.close();
      log.derivedFiles().replaceFirstSnapshot(producers);
    }
  }

  /** Changes no file: opening the log replays the batches that were unreadable the last time. */
  record Replay(Log incomplete) implements LogRepair {
    @Override
    public boolean isCurrent(Log log) {
      return log == incomplete;
    }

    @Override
    public void run(Log log) {
      log.close();
    }
  }

  /** Sets all records aside, so that a follower copies them again from its leader. */
  record Recopy(Log damaged) implements LogRepair {
    @Override
    public boolean isCurrent(Log log) {
      return log == damaged;
    }

    @Override
    public void run(Log log) {
      log.setAsideAll();
      log.close();
    }
  }
}
