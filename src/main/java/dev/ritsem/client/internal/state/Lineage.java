package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.time.InputRecord;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.Provenance;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The place of an element in its batch.
 *
 * @param input null for the result of a timer
 * @param index of the input in the batch; for a timer, of the last record with the same progress
 *     before it, or -1
 * @param key as it was emitted, to notice a changed one
 * @param timestampMs likewise
 */
record Lineage(
    @Nullable InputRecord input,
    int partition,
    long progressMs,
    int index,
    @Nullable Object key,
    long timestampMs)
    implements Provenance {
  /** The order in which the batch was cut. For one input, the right side of a join is first. */
  static final Comparator<Keyed<?, ?>> ORDER =
      (one, other) -> {
        int order = Long.compare(of(one).progressMs, of(other).progressMs);
        order = order != 0 ? order : Integer.compare(of(one).index, of(other).index);
        return order != 0
            ? order
            : Boolean.compare(
                one.value() instanceof JoinSide.Left, other.value() instanceof JoinSide.Left);
      };

  /** Of an element that has passed {@link #check}. */
  static Lineage of(Keyed<?, ?> element) {
    return (Lineage) Objects.requireNonNull(element.origin());
  }

  static <K, V> Keyed<K, V> check(Keyed<K, V> element, String receiver) {
    if (element.origin() instanceof Lineage known && known.timestampMs == element.timestampMs()) {
      return element;
    }
    throw new ApplicationDefect(
        "The %s received an element from withTimestamp or from a constructor of Keyed, which has no place in event time. Derive elements with withKey and withValue. To take the time from the value, use Topic.withEventTime."
            .formatted(receiver));
  }

  Lineage withTimestamp(long otherMs) {
    return new Lineage(input, partition, progressMs, index, key, otherMs);
  }

  @Override
  public String topic() {
    return input == null ? "" : input.topic();
  }

  @Override
  public long offset() {
    return input == null ? -1 : input.record().offset();
  }

  @Override
  public String toString() {
    return input == null
        ? "a timer of task " + partition
        : "offset %s of %s-%s".formatted(offset(), topic(), partition);
  }
}
