package dev.ritsem.client.state;

import akka.annotation.DoNotInherit;

/** The input record that an element comes from, and its place in event time. */
@DoNotInherit
public interface Provenance {
  /** A source or a repartition topic; empty for the result of a timer or a window. */
  String topic();

  /** The partition of the topic, which is also the number of the task. */
  int partition();

  /** -1 for the result of a timer or a window. */
  long offset();
}
