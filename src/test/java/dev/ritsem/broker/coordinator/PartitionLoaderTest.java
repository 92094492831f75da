package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.IdSource;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.coordinator.Counters.Added;
import dev.ritsem.broker.coordinator.Counters.Counter;
import dev.ritsem.broker.coordinator.group.GroupMeters;
import dev.ritsem.broker.coordinator.group.GroupSettings;
import dev.ritsem.broker.coordinator.group.GroupStateMachineFactory;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.testing.Seeds;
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

  @Test
  void onlyEntitiesThatWereNotDeletedLastAreListed() {
    partition.lead(1);
    store("deleted", ONE, null);
    store("back", ONE, null, ONE);

    assertThat(
            new PartitionLoader<>(new WithTombstones(), Counter::new, 1_000, () -> false)
                .entityIds(Objects.requireNonNull(partition.view().log())))
        .containsExactly("back");
  }

  /** Compaction has removed the first main record, and kept the tombstone of an offset. */
  @Test
  void aPartOfAGroupIsKeptUntilItsMainRecordFollows() {
    partition.lead(1);
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      for (GroupEvent event :
          List.of(
              new ShareGroupEvent.ShareGroupMemberMetadata(
                  "g", "m", null, "client", "host", List.of("t")),
              new OffsetEvent.OffsetRemoved("g", "t", 0),
              new ShareGroupEvent.ShareGroupMetadata("g", 3, 0))) {
        byte[] value = GroupTypes.RECORDS.value(event);
        builder.append(
            1,
            ByteBuffer.wrap(GroupTypes.RECORDS.key(event)),
            value == null ? null : ByteBuffer.wrap(value),
            List.of());
      }
      partition.store(builder.build());
    }
    var groups =
        new GroupStateMachineFactory(
            GroupSettings.of(Settings.defaults()),
            () -> ClusterImage.EMPTY,
            IdSource.from(Seeds.random(3)),
            new GroupMeters(new Metrics()),
            (group, patterns, permissions) -> {});

    var loaded =
        new PartitionLoader<>(GroupTypes.RECORDS, groups, 1_000, () -> false)
            .load(Objects.requireNonNull(partition.view().log()));

    assertThat(loaded.machines().values())
        .extracting(group -> Objects.requireNonNull(group.listing()).state())
        .as("with its member")
        .containsExactly("Stable");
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
