package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.store.Store;
import dev.ritsem.client.serde.SchemaPendingException;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.Topic;
import java.util.Optional;
import java.util.function.BiFunction;

/** The join of a stream with a table that every instance has in full. */
final class GlobalJoinPart<K, V, G, T, R> extends GraphPart<Keyed<K, V>, Keyed<K, R>, Void> {
  private final Topic<G, T> table;
  private final Store rows;
  private final BiFunction<K, V, G> rowKey;
  private final BiFunction<V, Optional<T>, R> joiner;

  GlobalJoinPart(
      Topic<G, T> table,
      Store rows,
      BiFunction<K, V, G> rowKey,
      BiFunction<V, Optional<T>, R> joiner) {
    this.table = table;
    this.rows = rows;
    this.rowKey = rowKey;
    this.joiner = joiner;
  }

  @Override
  void onElement(Keyed<K, V> record) {
    Optional<T> row =
        Optional.ofNullable(rowKey.apply(record.key(), record.value())).flatMap(this::find);
    output.add(record.withValue(joiner.apply(record.value(), row)));
  }

  private Optional<T> find(G key) {
    byte[] stored = rows.get(table.keys().serializer().serialize(table.name(), key));
    try {
      return Optional.ofNullable(stored)
          .map(bytes -> table.values().deserializer().deserialize(table.name(), bytes));
    } catch (SchemaPendingException pending) {
      throw pending;
    } catch (RuntimeException cause) {
      throw new ApplicationDefect(
          "Cannot deserialize the row %s of the global table %s. Overwrite or delete that row. Cause: %s"
              .formatted(key, table.name(), cause.getMessage()),
          cause);
    }
  }
}
