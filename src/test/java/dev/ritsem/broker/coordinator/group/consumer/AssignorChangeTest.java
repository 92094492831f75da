package dev.ritsem.broker.coordinator.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupDriver.Heartbeat;
import org.junit.jupiter.api.Test;

class AssignorChangeTest {
  private static final int LEAVE = -1;
  private static final int LEAVE_FOR_A_WHILE = -2;

  private final ConsumerGroupDriver group = new ConsumerGroupDriver();

  @Test
  void aStaticMemberThatReturnsWithAnotherAssignorGetsANewAssignment() {
    group.topic("orders", 2);
    group.tell(Heartbeat.join("a", "orders").as("one").preferring("uniform")).response();
    int epoch = group.epoch();

    group.tell(Heartbeat.of("a", LEAVE_FOR_A_WHILE).as("one")).response();
    group.tell(Heartbeat.join("b", "orders").as("one").preferring("uniform")).response();
    assertThat(group.epoch()).isEqualTo(epoch);

    group.tell(Heartbeat.of("b", LEAVE_FOR_A_WHILE).as("one")).response();
    group.tell(Heartbeat.join("c", "orders").as("one").preferring("range")).response();
    assertThat(group.describe().group().assignmentEpoch()).isEqualTo(epoch + 1);
  }

  /** KAFKA-20442. */
  @Test
  void anEmptyGroupHasNoPendingAssignment() {
    group.topic("orders", 2);
    group.tell(Heartbeat.join("a", "orders")).response();

    group.tell(Heartbeat.of("a", LEAVE)).response();

    assertThat(group.describe().group().assignmentEpoch()).isEqualTo(group.epoch());
  }
}
