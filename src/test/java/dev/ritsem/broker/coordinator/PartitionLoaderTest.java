package dev.ritsem.broker.coordinator;

import static dev.ritsem.broker.coordinator.CoordinatorStateMachine.NO_PRODUCER;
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
import dev.ritsem.broker.coordinator.group.record.CommittedOffset;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.coordinator.share.ShareState;
import dev.ritsem.broker.coordinator.share.ShareStateEvent;
import dev.ritsem.broker.coordinator.share.ShareStateEvent.ShareSnapshot;
import dev.ritsem.broker.coordinator.share.ShareStateEvent.ShareUpdate;
import dev.ritsem.broker.coordinator.share.ShareStateFormat;
import dev.ritsem.broker.coordinator.share.ShareStateMachine;
import dev.ritsem.broker.coordinator.share.ShareStateRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.RecordBatch;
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
    public byte @Nullable [] value(Added event, int bytesMax) {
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
    store(
        GroupTypes.RECORDS,
        NO_PRODUCER,
        new ShareGroupEvent.ShareGroupMemberMetadata(
            "g", "m", null, "client", "host", List.of("t")),
        new OffsetEvent.OffsetRemoved("g", "t", 0),
        new ShareGroupEvent.ShareGroupMetadata("g", 3, 0));

    var loaded =
        new PartitionLoader<>(GroupTypes.RECORDS, groups(), 1_000, () -> false)
            .load(Objects.requireNonNull(partition.view().log()));

    assertThat(loaded.machines().values())
        .extracting(group -> Objects.requireNonNull(group.listing()).state())
        .as("with its member")
        .containsExactly("Stable");
  }

  /** All of them were in the heap once, but not together with what the node holds now. */
  @Test
  void valuesThatWereReplacedOrDeletedAreNotRead() {
    partition.lead(1);
    store(GroupTypes.RECORDS, NO_PRODUCER, offset(0, 1), offset(1, 2), offset(0, 3));
    store(GroupTypes.RECORDS, NO_PRODUCER, new OffsetEvent.OffsetRemoved("g", "t", 1));

    assertThat(readOffsets()).containsExactly(3L);
  }

  @Test
  void aValueOfATransactionReplacesOnlyEarlierOnesAndOnlyOnceItIsCommitted() {
    partition.lead(1);
    store(GroupTypes.RECORDS, NO_PRODUCER, offset(0, 1), offset(1, 2), offset(2, 3));
    store(GroupTypes.RECORDS, 7, offset(0, 4), offset(3, 5), offset(4, 6));
    store(GroupTypes.RECORDS, 8, offset(1, 7));
    store(GroupTypes.RECORDS, 9, offset(2, 8), offset(2, 9));
    store(
        GroupTypes.RECORDS, NO_PRODUCER, offset(3, 10), new OffsetEvent.OffsetRemoved("g", "t", 4));
    end(7, /* committed= */ true);
    end(8, /* committed= */ false);

    assertThat(readOffsets()).containsExactly(2L, 3L, 4L, 9L, 10L);
  }

  @Test
  void ofShareStateOnlyTheLastSnapshotAndItsUpdatesAreKept() {
    partition.lead(1);
    SharePartitionKey key = new SharePartitionKey("g", new TopicId(1, 1), 0);
    store(
        new ShareStateFormat(),
        NO_PRODUCER,
        new ShareSnapshot(key, 0, ShareState.NONE, 0, 0),
        new ShareUpdate(key, 0, 0, 1, 0, List.of()),
        new ShareSnapshot(key, 1, ShareState.NONE, 0, 0),
        new ShareUpdate(key, 1, 0, 2, 0, List.of()),
        new ShareUpdate(key, 1, 3, ShareState.NO_OFFSET, 0, List.of()));
    List<ShareStateMachine> created = new ArrayList<>();
    StateMachineFactory<ShareStateMachine> factory =
        id -> {
          ShareStateMachine machine = new ShareStateMachine(key, 10);
          created.add(machine);
          return machine;
        };

    var loaded =
        new PartitionLoader<>(new ShareStateFormat(), factory, 1_000, () -> false)
            .load(Objects.requireNonNull(partition.view().log()));

    assertThat(created).extracting(ShareStateMachine::isEmpty).containsExactly(true, false);
    StateMachineDriver<ShareStateEvent, ShareStateRequest, ShareStateMachine> driver =
        new StateMachineDriver<>(
            key.text(),
            id -> Objects.requireNonNull(loaded.machines().get(id)),
            new ShareStateFormat());
    Answer<ShareState> state = new Answer<>();
    driver.tell(new ShareStateRequest.DescribeShareState(key, state));
    assertThat(state.response()).isEqualTo(new ShareState(0, 3, 2, 0, List.of()));
  }

  private static GroupEvent offset(int number, long offset) {
    return new OffsetEvent.OffsetCommitted(
        "g", "t", number, new CommittedOffset(offset, -1, "", 1, -1, TopicId.ZERO));
  }

  /** The committed offsets that a load decodes. */
  private List<Long> readOffsets() {
    List<Long> read = new ArrayList<>();
    CoordinatorEventFormat<GroupEvent> format =
        new CoordinatorEventFormat<>() {
          @Override
          public byte[] key(GroupEvent event) {
            return GroupTypes.RECORDS.key(event);
          }

          @Override
          public byte @Nullable [] value(GroupEvent event, int bytesMax) {
            return GroupTypes.RECORDS.value(event);
          }

          @Override
          public @Nullable GroupEvent decode(ByteBuffer key, @Nullable ByteBuffer value) {
            GroupEvent event = GroupTypes.RECORDS.decode(key, value);
            if (event instanceof OffsetEvent.OffsetCommitted commit) {
              read.add(commit.committed().offset());
            }
            return event;
          }

          @Override
          public boolean isReplaceable(ByteBuffer key) {
            return GroupTypes.RECORDS.isReplaceable(key);
          }

          @Override
          public String entityId(GroupEvent event) {
            return event.groupId();
          }
        };
    new PartitionLoader<>(format, groups(), 1_000, () -> false)
        .load(Objects.requireNonNull(partition.view().log()));
    return read;
  }

  @SafeVarargs
  private <E> void store(CoordinatorEventFormat<E> format, long producerId, E... events) {
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      if (producerId != NO_PRODUCER) {
        builder.producer(producerId, (short) 0, RecordBatch.NO_SEQUENCE).transactional(true);
      }
      for (E event : events) {
        byte[] value = format.value(event);
        builder.append(
            1,
            ByteBuffer.wrap(format.key(event)),
            value == null ? null : ByteBuffer.wrap(value),
            List.of());
      }
      partition.store(builder.build());
    }
  }

  private void end(long producerId, boolean committed) {
    partition.store(
        BatchBuilder.endTransaction(
            committed ? ControlRecordType.COMMIT : ControlRecordType.ABORT,
            0,
            producerId,
            (short) 0,
            1));
  }

  private static GroupStateMachineFactory groups() {
    return new GroupStateMachineFactory(
        GroupSettings.of(Settings.defaults()),
        () -> ClusterImage.EMPTY,
        IdSource.from(Seeds.random(3)),
        new GroupMeters(new Metrics()),
        (group, patterns, permissions) -> {});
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
