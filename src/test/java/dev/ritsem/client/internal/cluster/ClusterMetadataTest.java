package dev.ritsem.client.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.CollidingNames;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("pre-merge")
class ClusterMetadataTest {
  /** A search of one name after the other takes minutes. */
  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void topicsWithEqualHashesAreFoundQuickly() {
    List<String> names =
        IntStream.range(0, 65_536).mapToObj(i -> CollidingNames.of(i, 200)).toList();
    MetadataResponseData response = new MetadataResponseData();
    // Named afterwards, because Kafka's collection is as slow.
    for (int i = 0; i < names.size(); i++) {
      response.topics().add(new MetadataResponseTopic().setName(new Uuid(i, i).toString()));
    }
    Iterator<String> next = names.iterator();
    response.topics().forEach(topic -> topic.setName(next.next()));

    ClusterMetadata metadata = ClusterMetadata.EMPTY.after(response);

    assertThat(names).allMatch(name -> metadata.topic(name) != null);
  }
}
