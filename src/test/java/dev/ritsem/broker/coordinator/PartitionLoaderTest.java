package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.coordinator.Counters.Added;
import dev.ritsem.broker.coordinator.Counters.Counter;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PartitionLoaderTest {
  private static final ByteBuffer ONE = ByteBuffer.allocate(Long.BYTES).putLong(0, 1);
  private static final ByteBuffer MINUS_ONE = ByteBuffer.allocate(Long.BYTES).putLong(0, -1);

  /** A tombstone takes away one. */
  private static final class WithTombstones implements CoordinatorEventFormat<Added> {
    @Override
    public byte[] key(Added event) {
      return Counters.FORMAT.key(event);
    }

    @Override
    public byte @Nullable [] value(Added event) {
      return Counters.FORMAT.value(event);
    }

    @Override
    public @Nullable Added decode(ByteBuffer key, @Nullable ByteBuffer value) {
      return Counters.FORMAT.decode(key, Objects.requireNonNullElse(value, MINUS_ONE));
    }

    @Override
    public String entityId(Added event) {
      return event.entityId();
    }
  }

  private final FakePartition partition =
      new FakePartition(new TopicIdPartition(new TopicId(1, 2), "counters", 0));

  /** Kept to the end, the deleted ones would not fit into the heap. */
  @Test
  void anEntityIsForgottenAsSoonAsNothingOfItRemains() {
    partition.lead(1);
    store("deleted", ONE, null, ONE);
    store("reduced", ONE, ONE, null, ONE);
    List<String> created = new ArrayList<>();
    StateMachineFactory<Counter> factory =
        id -> {
          created.add(id);
          return new Counter(id);
        };

    var loaded =
        new PartitionLoader<>(new WithTombstones(), factory, 1_000, () -> false)
            .load(Objects.requireNonNull(partition.view().log()));

    assertThat(created).containsExactly("deleted", "deleted", "reduced");
    assertThat(loaded.machines()).containsOnlyKeys("deleted", "reduced");
  }

  private void store(String entityId, @Nullable ByteBuffer... values) {
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      for (ByteBuffer value : values) {
        builder.append(
            1,
            StandardCharsets.UTF_8.encode(entityId),
            value == null ? null : value.duplicate(),
            List.of());
      }
      partition.store(builder.build());
    }
  }
}
