package dev.ritsem.broker.log;

import java.util.function.Predicate;

/**
 * Long work beside a log that is in use, such as a compaction or a move. It reads and writes files
 * in steps, one at a time and on a thread that may block. It never changes the log itself: the
 * log's writer commits what a step has prepared, if the log is still the same.
 */
public interface LogWork {
  /**
   * Does a part of the work. Blocks.
   *
   * @throws dev.ritsem.broker.log.disk.LogIoException if a disk fails; the log is unchanged
   */
  Step step();

  /** Ends the work and gives up what it has not committed; again without effect. Blocks. */
  void abandon();

  /** What the caller does next. */
  sealed interface Step {}

  /**
   * Calls again.
   *
   * @param bytes that the step has read or written, for a throttle
   */
  record More(long bytes) implements Step {}

  /** Calls again after a pause: there is no memory for the next batch at the moment. */
  record Later() implements Step {}

  /**
   * Has the log's writer make a change, then calls again.
   *
   * @param change does not block; false if the log is not the same any more
   * @param bytes as in {@link More}
   */
  record Commit(Predicate<Log> change, long bytes) implements Step {}

  /** Nothing: the work has ended. */
  enum End implements Step {
    DONE,
    /** The log was truncated or closed meanwhile, and the work was abandoned. */
    OVERTAKEN
  }
}
