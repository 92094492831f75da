package dev.ritsem.broker.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.share.ShareStateEvent.ShareSnapshot;
import dev.ritsem.broker.coordinator.share.ShareStateEvent.ShareUpdate;
import dev.ritsem.broker.log.Allocations;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The merged batches of a share partition say of each offset what the single changes say. */
class ShareStateTest {
  private static final int SEEDS = 300;
  private static final int OFFSETS = 40;

  private record Offset(short count, DeliveryState state) {}

  @Test
  void changesAreMergedAsIfEachOffsetWereStoredAlone() {
    Seeds.forEach(getClass(), SEEDS, ShareStateTest::merge);
  }

  /** A member can acknowledge every other offset of a large batch. */
  @Test
  @Timeout(20)
  void manyChangesAreMergedInLinearTime() {
    List<StateBatch> changes =
        LongStream.range(0, 200_000)
            .mapToObj(i -> new StateBatch(2 * i, 2 * i, DeliveryState.ACKNOWLEDGED, (short) 1))
            .toList();

    ShareState twice = ShareState.NONE.after(1, 0, 0, changes).after(1, 0, 0, changes);

    assertThat(twice.batches()).hasSameSizeAs(changes);
  }

  @Test
  void overlappingChangesDoNotEachCopyTheBatchesThatTheyCover() throws Exception {
    List<StateBatch> many = LongStream.range(0, 3_000).mapToObj(i -> done(2 * i)).toList();
    ShareState before = new ShareState(0, 0, 0, 0, many);
    StateBatch wide = new StateBatch(0, 5_999, DeliveryState.AVAILABLE, (short) 1);
    List<StateBatch> changes = Collections.nCopies(3_000, wide);

    long allocated = Allocations.bytesOf(() -> before.after(0, 0, 0, changes));

    assertThat(allocated).isLessThan(10_000_000);
    assertThat(before.after(0, 0, 0, changes).batches()).hasSize(6_000);
  }

  @Test
  void batchesMayEndAtTheLargestOffset() {
    StateBatch all = new StateBatch(0, Long.MAX_VALUE, DeliveryState.AVAILABLE, (short) 1);

    ShareState state = ShareState.NONE.after(0, 0, 0, List.of(all, all, done(Long.MAX_VALUE)));

    assertThat(state.batches())
        .containsExactly(all.within(0, Long.MAX_VALUE - 1), done(Long.MAX_VALUE));
  }

  @Test
  void smallUpdatesAreReplayedWithoutCopyingTheStateForEach() throws Exception {
    SharePartitionKey key = new SharePartitionKey("g", new TopicId(1, 1), 0);
    List<StateBatch> many = LongStream.range(0, 40_000).mapToObj(i -> done(2 * i)).toList();
    ShareStateMachine machine = new ShareStateMachine(key, 500);
    machine.replay(new ShareSnapshot(key, 0, new ShareState(0, 0, 0, 0, many), 0, 0), -1);

    long allocated =
        Allocations.bytesOf(() -> {
          for (int i = 0; i < 500; i++) {
            machine.replay(new ShareUpdate(key, 0, 1, i, i, List.of(done(79_997 - 2 * i))), -1);
          }
          return machine.savepoint();
        });

    assertThat(allocated).isLessThan(50_000_000);
  }

  @Test
  void updatesThatAreReplayedTogetherGiveTheSameState() {
    Seeds.forEach(getClass(), SEEDS, ShareStateTest::replay);
  }

  private static void replay(long seed) {
    Random random = Seeds.random(seed);
    SharePartitionKey key = new SharePartitionKey("g", new TopicId(1, 1), 0);
    ShareStateMachine together = new ShareStateMachine(key, 500);
    ShareStateMachine singly = new ShareStateMachine(key, 500);
    List<StateBatch> many = LongStream.range(0, OFFSETS / 2).mapToObj(i -> done(2 * i)).toList();
    for (int i = 0; i < 50; i++) {
      long first = random.nextInt(OFFSETS);
      DeliveryState to = random.nextBoolean() ? DeliveryState.AVAILABLE : DeliveryState.ARCHIVED;
      StateBatch change =
          new StateBatch(first, first + random.nextInt(5), to, (short) random.nextInt(4));
      ShareStateEvent event =
          i == 0 || random.nextInt(30) == 0
              ? new ShareSnapshot(key, i, new ShareState(i, 0, 0, 0, many), 0, 0)
              : new ShareUpdate(
                  key, 0, random.nextInt(9), random.nextInt(9) - 1, i, List.of(change));
      together.replay(event, -1);
      singly.replay(event, -1);
      assertThat(singly.savepoint()).isNotNull();
    }
    assertThat(together.savepoint()).isEqualTo(singly.savepoint());
  }

  private static StateBatch done(long offset) {
    return new StateBatch(offset, offset, DeliveryState.ACKNOWLEDGED, (short) 1);
  }

  private static void merge(long seed) {
    Random random = Seeds.random(seed);
    ShareState state = new ShareState(0, 0, 0, ShareState.NO_COUNT, List.of());
    Map<Long, Offset> single = new TreeMap<>();
    for (int write = 0; write < 20; write++) {
      long start = random.nextInt(5) == 0 ? random.nextInt(OFFSETS) : ShareState.NO_OFFSET;
      List<StateBatch> changes = new ArrayList<>();
      for (int i = random.nextInt(6); i > 0; i--) {
        long first = random.nextInt(OFFSETS);
        DeliveryState to =
            List.of(DeliveryState.AVAILABLE, DeliveryState.ACKNOWLEDGED, DeliveryState.ARCHIVED)
                .get(random.nextInt(3));
        changes.add(
            new StateBatch(first, first + random.nextInt(10), to, (short) random.nextInt(4)));
      }
      state = state.after(1, start, 0, changes);
      changes.forEach(change -> store(single, change));
      long from = state.startOffset();
      single.keySet().removeIf(offset -> offset < from);

      assertThat(offsets(state)).isEqualTo(single);
      assertThat(state.after(1, start, 0, changes)).as("repeated write").isEqualTo(state);
    }
  }

  private static void store(Map<Long, Offset> single, StateBatch change) {
    for (long offset = change.firstOffset(); offset <= change.lastOffset(); offset++) {
      single.merge(
          offset,
          new Offset(change.deliveryCount(), change.state()),
          (old, now) ->
              now.count() > old.count()
                      || (now.count() == old.count() && now.state().compareTo(old.state()) > 0)
                  ? now
                  : old);
    }
  }

  private static Map<Long, Offset> offsets(ShareState state) {
    Map<Long, Offset> offsets = new TreeMap<>();
    long end = state.startOffset();
    for (StateBatch batch : state.batches()) {
      assertThat(batch.firstOffset()).as("in order, without overlaps").isGreaterThanOrEqualTo(end);
      end = batch.lastOffset() + 1;
      for (long offset = batch.firstOffset(); offset < end; offset++) {
        offsets.put(offset, new Offset(batch.deliveryCount(), batch.state()));
      }
    }
    return offsets;
  }
}
