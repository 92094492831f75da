package dev.ritsem.broker.server.handler.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.offset.DeleteGroup;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class BatchedGroupDeletionTest {
  private final Queue<DeleteGroup> sent = new ArrayDeque<>();
  private final Answer<ErrorCode> client = new Answer<>();

  @Test
  void theClientGetsItsResponseAfterTheLastBatch() {
    new BatchedGroupDeletion("g", sent::add, client.paidBy("alice")).next();
    sent.remove().reply().send(DeleteGroup.UNFINISHED);
    assertThat(client.isOpen()).isTrue();
    assertThat(sent.element().reply().account()).isEqualTo("alice");

    sent.remove().reply().send(ErrorCode.NONE);
    assertThat(client.response()).isEqualTo(ErrorCode.NONE);
    assertThat(sent).isEmpty();
  }

  @Test
  void aGroupThatKeepsGrowingGetsARetriableError() {
    new BatchedGroupDeletion("g", sent::add, client).next();
    for (int i = 0; i < BatchedGroupDeletion.BATCHES_MAX; i++) {
      sent.remove().reply().send(DeleteGroup.UNFINISHED);
    }

    assertThat(client.refusal()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(sent).isEmpty();
  }

  @Test
  void aCoordinatorThatLoadsIsNotAskedAgain() {
    new BatchedGroupDeletion("g", sent::add, client).next();
    sent.remove().reply().refuse(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, null);

    assertThat(client.refusal()).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    assertThat(sent).isEmpty();
  }
}
