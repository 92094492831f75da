package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerFenced;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerRegistered;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerUnfenced;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.image.ClusterEvent.ClusterFormatted;
import dev.ritsem.broker.metadata.image.ClusterEvent.ControllerElected;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent;
import dev.ritsem.broker.metadata.topic.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/** Images and events of a small cluster. */
public final class SessionFixture {
  public static final String CLUSTER_ID = "5L6g3nShT-eMCtK--X86sw";
  public static final long MS = 1_000_000L;

  private SessionFixture() {}

  public static BrokerId broker(int id) {
    return new BrokerId(id);
  }

  /** A formatted cluster with a controller and these brokers, active. */
  public static ClusterImage clusterOf(int... brokers) {
    ClusterImage image =
        ClusterImage.EMPTY
            .apply(new ClusterFormatted(CLUSTER_ID))
            .apply(new ControllerElected(broker(1), 1));
    for (int id : brokers) {
      image = unfenced(registered(image, id), id);
    }
    return image;
  }

  public static ClusterImage registered(ClusterImage image, int id) {
    return image.apply(registration(image, id));
  }

  public static MetadataEvent registration(ClusterImage image, int id) {
    long epoch = image.version() + 1;
    return new BrokerRegistered(
        new BrokerRegistration(
            broker(id),
            new UUID(id, epoch),
            epoch,
            List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "h", 9092)),
            null,
            true));
  }

  public static ClusterImage unfenced(ClusterImage image, int id) {
    return image.apply(new BrokerUnfenced(broker(id), epoch(image, id)));
  }

  public static ClusterImage fenced(ClusterImage image, int id) {
    return image.apply(new BrokerFenced(broker(id), epoch(image, id)));
  }

  public static long epoch(ClusterImage image, int id) {
    return Objects.requireNonNull(BrokersImage.of(image).find(broker(id))).epoch();
  }

  public static MetadataEvent topic(String name, int partitions) {
    List<BrokerId> replicas = List.of(broker(1), broker(2), broker(3));
    return new TopicEvent.TopicCreated(
        new TopicImage(
            name,
            TopicId.of(
                UUID.nameUUIDFromBytes(name.getBytes(java.nio.charset.StandardCharsets.UTF_8))),
            Stream.generate(() -> PartitionRegistration.initial(replicas, replicas))
                .limit(partitions)
                .toList(),
            Map.of("retention.ms", "60000")));
  }
}
