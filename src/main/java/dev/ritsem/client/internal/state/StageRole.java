package dev.ritsem.client.internal.state;

import dev.ritsem.client.state.Topic;

/** What a {@link GraphPartStage} means for the {@link GraphPlan}. */
sealed interface StageRole {
  /** A source, or the second half of a repartition step. */
  record Reader(Topic<?, ?> topic) implements StageRole {}

  /** The first half of a repartition step. */
  record Writer(String topic, boolean hasOwnPartitioner) implements StageRole {}

  record Operator(String state, OperatorShape shape) implements StageRole {}

  /** A stage without state or time. */
  record Plain() implements StageRole {}
}
