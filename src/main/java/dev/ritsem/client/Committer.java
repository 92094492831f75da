package dev.ritsem.client;

import akka.Done;
import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.FlowWithContext;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import dev.ritsem.client.ConsumerMessage.Committable;
import dev.ritsem.client.internal.commit.CommittingStage;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Sinks and flows that commit the offsets of processed records in batches. When a partition is
 * revoked they commit immediately. {@link CommitFailurePolicy} decides whether a failed commit
 * fails the stream.
 */
public final class Committer {
  private Committer() {}

  /** A sink that commits; its materialized value completes when everything is committed. */
  public static <C extends Committable> Sink<C, CompletionStage<Done>> sink(
      CommitterSettings settings) {
    return Committer.<C>flow(settings).toMat(Sink.ignore(), Keep.right());
  }

  /** A flow that commits, and emits an element after each commit. */
  public static <C extends Committable> Flow<C, Done, NotUsed> flow(CommitterSettings settings) {
    return Flow.fromGraph(
        new CommittingStage<C, Done>(
            settings, offset -> offset, batch -> List.of(Done.getInstance())));
  }

  /**
   * A flow that commits, and emits each element after its commit, in order.
   *
   * @param offset the offset of an element
   */
  public static <E> Flow<E, E, NotUsed> passThrough(
      CommitterSettings settings, Function<? super E, ? extends Committable> offset) {
    return Flow.fromGraph(new CommittingStage<E, E>(settings, offset, batch -> batch));
  }

  /**
   * A sink that commits the context of each element; its materialized value completes when
   * everything is committed.
   */
  public static <E, C extends Committable>
      Sink<Pair<E, C>, CompletionStage<Done>> sinkWithOffsetContext(CommitterSettings settings) {
    return Committer.<Pair<E, C>>passThrough(settings, Pair::second)
        .toMat(Sink.ignore(), Keep.right());
  }

  /**
   * A flow that commits the context of each element, and emits the element after that, in order.
   */
  public static <E, C extends Committable>
      FlowWithContext<E, C, E, C, NotUsed> flowWithOffsetContext(CommitterSettings settings) {
    return FlowWithContext.fromPairs(Committer.<Pair<E, C>>passThrough(settings, Pair::second));
  }
}
