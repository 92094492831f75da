package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.testing.ManualClock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EntityTurnsTest {
  private final ManualClock clock = new ManualClock(0);
  private final CoordinatorHandle handle = new CoordinatorHandle();
  private final List<String> handled = new ArrayList<>();
  private final LoopTurns loop = new LoopTurns();
  private final EntityTurns turns = new EntityTurns(clock, loop, this::handle);

  @Test
  void entitiesWithSlowRequestsTakeTurnsAndKeepTheirOrder() {
    List.of("slow-a", "slow-b", "quick").forEach(id -> List.of(1, 2, 3).forEach(n -> offer(id, n)));
    assertThat(handled).containsExactly("slow-a1", "slow-b1", "quick1", "quick2", "quick3");
    handled.clear();

    turns.next();
    assertThat(handled).containsExactly("slow-a2");
    while (turns.needsNext()) {
      turns.next();
    }

    assertThat(handled).containsExactly("slow-a2", "slow-b2", "slow-a3", "slow-b3");
  }

  @Test
  void waitingRequestsAreLimitedAndAnsweredAtTheEnd() {
    for (int i = 0; i < EntityTurns.WAITING_MAX; i++) {
      offer("slow", i);
    }
    Answer<Long> last = offer("slow", 0);

    assertThat(offer("slow", 0).refusal()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    turns.abandon();
    assertThat(last.refusal()).isEqualTo(ErrorCode.NOT_COORDINATOR);
  }

  @Test
  void manyEntitiesWithOneSlowRequestEachCannotKeepTheThread() {
    for (int i = 0; i < 100; i++) {
      offer("slow-" + i, 0);
    }
    assertThat(handled).hasSizeLessThan(10);

    while (turns.needsNext()) {
      turns.next();
    }
    assertThat(handled).hasSize(100);
  }

  @Test
  void anEntityIsNotRefusedBecauseOthersWait() {
    for (int i = 0; i < 2 * EntityTurns.WAITING_MAX; i++) {
      offer("slow-" + i % 10, i);
    }

    offer("quick", 1);
    for (int i = 0; i <= 10; i++) {
      turns.next();
    }

    assertThat(handled).contains("quick1");
  }

  @Test
  void partitionsOfALoopWaitForAPauseAndThenTakeTurns() {
    EntityTurns second = new EntityTurns(clock, loop, this::handle);
    EntityTurns third = new EntityTurns(clock, loop, this::handle);
    offer("slow-a", 1);
    offer("slow-a", 2);
    offer(second, "slow-b", 1);
    offer(third, "quick", 1);
    second.next();
    assertThat(handled).containsExactly("slow-a1");

    List<EntityTurns> all = List.of(turns, second, third);
    all.forEach(EntityTurns::next);
    assertThat(handled).containsExactly("slow-a1", "slow-b1");

    all.forEach(EntityTurns::next);
    all.forEach(EntityTurns::next);
    assertThat(handled).containsExactly("slow-a1", "slow-b1", "quick1", "slow-a2");
  }

  @Test
  void partitionsThatStopHoldUpNoOthers() {
    EntityTurns second = new EntityTurns(clock, loop, this::handle);
    EntityTurns third = new EntityTurns(clock, loop, this::handle);
    offer("slow-a", 1);
    offer(second, "slow-b", 1);
    offer(third, "quick", 1);

    turns.abandon();
    second.abandon();
    third.next();

    assertThat(handled).containsExactly("slow-a1", "quick1");
  }

  private Answer<Long> offer(String entityId, int number) {
    return offer(turns, entityId, number);
  }

  private Answer<Long> offer(EntityTurns partition, String entityId, int number) {
    Answer<Long> answer = new Answer<>();
    partition.offer(
        new PartitionCoordinator.Request(
            new Counters.Request(entityId, Counters.Action.READ, number, answer), handle));
    return answer;
  }

  private void handle(PartitionCoordinator.Request message) {
    Counters.Request request = (Counters.Request) message.request();
    handled.add(request.entityId() + request.amount());
    if (request.entityId().startsWith("slow")) {
      clock.advanceMs(EntityTurns.TURN.toMillis());
    }
  }
}
