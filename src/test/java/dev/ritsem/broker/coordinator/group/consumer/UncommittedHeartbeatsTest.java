package dev.ritsem.broker.coordinator.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupDriver.Heartbeat;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UncommittedHeartbeatsTest {
  private static final int PARTITIONS = 10_000;
  private static final int HEARTBEATS = 50;

  /** Less than a copy of the assignment takes. */
  private static final long COPY_BYTES_MIN = 20L * PARTITIONS;

  private final ConsumerGroupDriver group = new ConsumerGroupDriver();

  @Test
  void aResponseIsBuiltOnlyWhenItCanLeave() {
    TopicId topic = group.topic("wide", PARTITIONS);
    group.log.holdAppends();
    group.tell(Heartbeat.join("a", "wide"));
    Heartbeat full =
        Heartbeat.of("a", 2).within(30_000).subscribing(List.of("wide"), null).owning(Map.of());
    List<Answer<ConsumerHeartbeatResult>> answers =
        Stream.generate(() -> group.tell(full)).limit(HEARTBEATS).toList();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    group.log.releaseAppends();

    assertThat(threads.getCurrentThreadAllocatedBytes() - before)
        .isGreaterThan(HEARTBEATS * COPY_BYTES_MIN);
    for (Answer<ConsumerHeartbeatResult> answer : answers) {
      assertThat(Objects.requireNonNull(answer.response().assignment()).get(topic))
          .hasSize(PARTITIONS);
    }
  }
}
