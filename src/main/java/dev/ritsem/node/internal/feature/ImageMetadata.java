package dev.ritsem.node.internal.feature;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.routing.LocalMetadata;
import dev.ritsem.wire.routing.TopicLeaders;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** The node's newest image, as clients in the node see it. */
public record ImageMetadata(ImagePublisher images) implements LocalMetadata {
  @Override
  public @Nullable TopicLeaders topic(String name) {
    TopicImage topic = TopicsImage.of(images.current()).find(name);
    return topic == null
        ? null
        : new TopicLeaders(
            name, WireIds.uuid(topic.id()), topic.partitions().size(), topic::leader);
  }

  @Override
  public @Nullable String topicName(Uuid id) {
    TopicImage topic = TopicsImage.of(images.current()).find(WireIds.topicId(id));
    return topic == null ? null : topic.name();
  }

  @Override
  public List<String> topicNames() {
    return TopicsImage.of(images.current()).all().stream()
        .filter(topic -> !topic.internal())
        .map(TopicImage::name)
        .toList();
  }

  @Override
  public List<BrokerId> brokers() {
    return BrokersImage.of(images.current()).active().stream().map(BrokerRegistration::id).toList();
  }
}
