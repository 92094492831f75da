package dev.ritsem.wire.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.CollidingNames;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class KeyedCollectionsTest {
  /** The links of an element are the slots of its neighbors. */
  @Test
  void elementsAreWhereKafkaPutsThem() {
    List<IntFunction<String>> keys =
        List.of(i -> "topic-" + i, i -> "t" + (i % 7), i -> CollidingNames.of(i, 40));
    for (IntFunction<String> names : keys) {
      for (int count = 0; count < 100; count++) {
        var expected = new MetadataResponseTopicCollection(count + 1);
        expected.addAll(topics(count, names));

        var filled =
            KeyedCollections.of(topics(count, names), MetadataResponseTopicCollection::new);

        assertThat(filled.size()).isEqualTo(count);
        assertThat(layout(filled)).isEqualTo(layout(expected));
        assertThat(filled).allMatch(topic -> filled.find(topic.name()) != null);
      }
    }
  }

  @Test
  @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void equalHashesTakeNoLonger() {
    var filled =
        KeyedCollections.of(topics(300_000, i -> "topic"), MetadataResponseTopicCollection::new);

    assertThat(filled.stream().count()).isEqualTo(300_000);
  }

  private static List<String> layout(MetadataResponseTopicCollection topics) {
    return topics.stream().map(one -> one.prev() + " " + one.name() + " " + one.next()).toList();
  }

  private static List<MetadataResponseTopic> topics(int count, IntFunction<String> names) {
    return IntStream.range(0, count)
        .mapToObj(i -> new MetadataResponseTopic().setName(names.apply(i)))
        .toList();
  }
}
