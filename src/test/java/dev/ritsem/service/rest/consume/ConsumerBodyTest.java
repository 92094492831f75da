package dev.ritsem.service.rest.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testing.CollidingNames;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ConsumerBodyTest {
  @Test
  void partitionsAreNamedByTopicAndNumber() {
    assertThat(ConsumerBody.parse(partitions(2)).partitions())
        .containsExactlyInAnyOrder(new TopicPartition("a", 0), new TopicPartition("a", 1));
  }

  /** The node keeps them as long as the consumer lives. */
  @Test
  void aConsumerCannotChooseAnyNumberOfPartitionsAndTopics() {
    ConsumerBody partitions = ConsumerBody.parse(partitions(ConsumerBody.PARTITIONS_MAX + 1));
    ConsumerBody topics =
        ConsumerBody.parse(
            "{\"topics\":["
                + IntStream.rangeClosed(0, ConsumerBody.TOPICS_MAX)
                    .mapToObj(topic -> "\"t" + topic + '"')
                    .collect(Collectors.joining(","))
                + "]}");
    ConsumerBody longName = ConsumerBody.parse("{\"topics\":[\"" + "a".repeat(250) + "\"]}");

    assertThatThrownBy(partitions::partitions).hasMessageContaining("at most 2,000 partitions");
    assertThatThrownBy(topics::topics).hasMessageContaining("at most 1,000 topics");
    assertThatThrownBy(longName::topics).hasMessageContaining("at most 249 letters");
  }

  @Test
  void aBodyWhoseTreeWouldBeHugeIsRefused() {
    assertThatThrownBy(() -> ConsumerBody.parse("{\"a\":[" + "[[]],".repeat(190_000) + "0]}"))
        .hasMessageContaining("Token count");
  }

  @Test
  void manyPartitionsOrTopicsWithEqualHashesAreRefused() {
    ConsumerBody topics = listing(251, i -> new TopicPartition(CollidingNames.of(i, 32), i));
    ConsumerBody partitions =
        listing(
            251,
            i -> new TopicPartition(CollidingNames.of(i, 32) + (i % 2 == 0 ? "b0" : "a0"), i % 2));

    for (ConsumerBody body : List.of(topics, partitions)) {
      assertThatThrownBy(body::partitions).hasMessageContaining("the same hash");
      assertThatThrownBy(body::commits).hasMessageContaining("the same hash");
    }
    assertThat(listing(250, i -> new TopicPartition(CollidingNames.of(i, 32), 0)).partitions())
        .hasSize(250);
  }

  @Test
  void aCommitMayNameItsPartitionOnceForEachRecord() {
    assertThat(listing(500, i -> new TopicPartition("a", 0)).commits()).hasSize(1);
  }

  private static ConsumerBody listing(int count, IntFunction<TopicPartition> partitions) {
    List<String> items =
        IntStream.range(0, count)
            .mapToObj(partitions)
            .map(one ->
                "{\"topic\":\"%s\",\"partition\":%s,\"offset\":0}"
                    .formatted(one.topic(), one.partition()))
            .toList();
    return ConsumerBody.parse("{\"partitions\":%s,\"offsets\":%s}".formatted(items, items));
  }

  private static String partitions(int count) {
    return "{\"partitions\":["
        + IntStream.range(0, count)
            .mapToObj(partition -> "{\"topic\":\"a\",\"partition\":%d}".formatted(partition))
            .collect(Collectors.joining(","))
        + "]}";
  }
}
