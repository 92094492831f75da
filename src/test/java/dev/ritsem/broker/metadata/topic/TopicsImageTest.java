package dev.ritsem.broker.metadata.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TopicsImageTest {
  private static final List<BrokerId> REPLICAS = List.of(new BrokerId(1));

  @Test
  void anOutlineFollowsCreationsDeletionsAndNewPartitions() {
    Random random = new Random(1);
    TopicsImage outline = TopicsImage.EMPTY;
    for (int round = 0; round < 500; round++) {
      List<TopicImage> topics = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        if (random.nextBoolean()) {
          topics.add(topic("t" + i, new TopicId(i + 1, random.nextInt(2)), 1 + random.nextInt(2)));
        }
      }

      outline = TopicsImage.of(topics).outline(outline);

      assertThat(outline)
          .isEqualTo(TopicsImage.of(topics.stream().map(TopicImage::outline).toList()));
    }
  }

  @Test
  void outlinesShareWhatIsUnchanged() {
    TopicImage first = topic("a", new TopicId(1, 1), 2);
    TopicsImage one = TopicsImage.of(List.of(first));
    TopicsImage outline = one.outline(TopicsImage.EMPTY);

    assertThat(TopicsImage.of(List.of(first.withConfigs(Map.of()))).outline(outline))
        .isSameAs(outline);
    assertThat(one.plus(topic("b", new TopicId(2, 2), 1)).outline(outline).find("a"))
        .isSameAs(outline.find("a"));
  }

  private static TopicImage topic(String name, TopicId id, int partitions) {
    PartitionRegistration partition = PartitionRegistration.initial(REPLICAS, REPLICAS);
    return new TopicImage(name, id, Collections.nCopies(partitions, partition), Map.of("k", "v"));
  }
}
