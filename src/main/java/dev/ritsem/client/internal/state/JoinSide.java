package dev.ritsem.client.internal.state;

import akka.NotUsed;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Source;
import dev.ritsem.client.state.Joined;
import dev.ritsem.client.state.Keyed;
import java.util.Optional;

/** A value from one of the two inputs of a join. */
public sealed interface JoinSide<L, R> {
  record Left<L, R>(L value) implements JoinSide<L, R> {}

  record Right<L, R>(R value) implements JoinSide<L, R> {}

  /** Merges two inputs in any order, which the operator restores. */
  static <K, L, R> Flow<Keyed<K, L>, Keyed<K, JoinSide<L, R>>, NotUsed> merge(
      Source<Keyed<K, R>, ?> right) {
    return Flow.<Keyed<K, L>>create()
        .map(record -> record.<JoinSide<L, R>>withValue(new Left<>(record.value())))
        .merge(right.map(record -> record.<JoinSide<L, R>>withValue(new Right<>(record.value()))));
  }

  /** This value without a partner. */
  default Joined<L, R> alone() {
    return new Joined<>(
        this instanceof Left<L, R> left ? Optional.ofNullable(left.value()) : Optional.empty(),
        this instanceof Right<L, R> right ? Optional.ofNullable(right.value()) : Optional.empty());
  }
}
