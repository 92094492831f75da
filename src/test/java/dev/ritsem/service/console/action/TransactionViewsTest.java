package dev.ritsem.service.console.action;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.service.console.action.TransactionViews.TransactionRow;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class TransactionViewsTest {
  @Test
  void aRowNamesOnlyItsFirstPartitions() {
    Set<TopicPartition> partitions =
        IntStream.range(0, 250)
            .mapToObj(index -> new TopicPartition("orders", index))
            .collect(Collectors.toSet());

    TransactionRow row =
        TransactionRow.of(
            "pay",
            new TransactionDescription(
                1, TransactionState.ONGOING, 7, 0, 60_000, OptionalLong.empty(), partitions));

    assertThat(row.partitions()).hasSize(100).startsWith("orders-0").endsWith("orders-99");
    assertThat(row.morePartitions()).isEqualTo(150);
  }
}
