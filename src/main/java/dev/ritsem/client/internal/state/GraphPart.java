package dev.ritsem.client.internal.state;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * The logic of a source, operator or sink during one batch. A {@link GraphPartStage} runs it.
 *
 * @param <I> the input
 * @param <O> the output
 * @param <D> the elements that are diverted to a second outlet
 */
public abstract class GraphPart<I, O, D> {
  final Queue<O> output = new ArrayDeque<>();
  final Queue<D> diverted = new ArrayDeque<>();

  abstract void onElement(I element);

  /** Called repeatedly after the last element, until it returns false. */
  boolean emitMore() {
    return false;
  }

  /**
   * Whether {@link #emitMore} can be called again after a pending schema. Otherwise, the whole
   * batch runs again.
   */
  boolean resumesAfterSchema() {
    return false;
  }

  /** Called once, after all output has been emitted. */
  BatchResult finish() {
    return BatchResult.of(List.of());
  }
}
