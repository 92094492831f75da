package dev.ritsem.broker.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata;
import java.lang.management.ManagementFactory;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LargeTransactionTest {
  private static final int PARTITIONS = 10_000;

  /** Each write that waits for the replicas keeps a version, and only its record is counted. */
  @Test
  void aVersionTakesAboutAsMuchAsItsRecord() {
    Set<TopicPartition> many =
        IntStream.range(0, PARTITIONS)
            .mapToObj(i -> new TopicPartition("t", i))
            .collect(Collectors.toSet());
    TransactionMetadata open = TransactionMetadata.created(1, 1_000, 0).adding(many, 2, 0);
    TopicPartition first = new TopicPartition("a", 0);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    TransactionMetadata larger = open.adding(Set.of(first, new TopicPartition("t", 7)), 2, 0);

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(35L * PARTITIONS);
    assertThat(larger.partitions()).hasSize(PARTITIONS + 1).first().isEqualTo(first);
    assertThat(larger.partitions().containsAll(many)).isTrue();
  }
}
