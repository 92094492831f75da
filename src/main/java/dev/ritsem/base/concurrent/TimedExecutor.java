package dev.ritsem.base.concurrent;

import java.util.concurrent.Executor;

/** The executor of one owner, which knows how expensive that owner's tasks were. */
public interface TimedExecutor extends Executor {
  /** What is assumed of an owner that is not known. */
  long UNKNOWN_NANOS = 500_000_000;

  /** How long the slowest task took, where a task counts less with each later one. */
  long recentNanos();

  /** The name of the owner if it is a {@link TopicOwner}, otherwise empty. */
  String topic();

  /** The {@link #topic} of any executor. */
  static String topicOf(Executor executor) {
    return executor instanceof TimedExecutor timed ? timed.topic() : "";
  }

  /** The {@link #recentNanos} of any executor. */
  static long recentNanosOf(Executor executor) {
    return executor instanceof TimedExecutor timed ? timed.recentNanos() : UNKNOWN_NANOS;
  }
}
