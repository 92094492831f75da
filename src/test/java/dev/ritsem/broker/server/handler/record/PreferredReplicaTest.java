package dev.ritsem.broker.server.handler.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerRegistered;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerUnfenced;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.server.handler.PartitionLookup;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PreferredReplicaTest {
  private static final BrokerId LEADER = new BrokerId(1);
  private static final BrokerId SECOND = new BrokerId(2);
  private static final BrokerId THIRD = new BrokerId(3);
  private static final List<BrokerId> ALL = List.of(LEADER, SECOND, THIRD);

  private final ImagePublisher images = new ImagePublisher();
  private ClusterImage image = ClusterImage.EMPTY;

  @Test
  void aConsumerIsSentToTheFollowerInItsRack() {
    racks("a", "b", "c");
    assertThat(preferred("b").of(registration(ALL), ends(10, 10), 5)).contains(SECOND);
    assertThat(preferred("c").of(registration(ALL), ends(10, 10), 5)).contains(THIRD);
  }

  @Test
  void theLeaderIsUsedInItsOwnRackOrWithoutAFollowerThere() {
    racks("a", "a", "c");
    assertThat(preferred("a").of(registration(ALL), ends(10, 10), 5)).isEmpty();
    assertThat(preferred("z").of(registration(ALL), ends(10, 10), 5)).isEmpty();
  }

  @Test
  void ofSeveralTheOneThatHasMostIsChosen() {
    racks("a", "b", "b");
    assertThat(preferred("b").of(registration(ALL), ends(10, 11), 5)).contains(THIRD);
    assertThat(preferred("b").of(registration(ALL), ends(12, 11), 5)).contains(SECOND);
  }

  @Test
  void aFollowerThatLacksTheOffsetOrIsOutOfSyncOrFencedIsNotChosen() {
    racks("a", "b", "c");
    assertThat(preferred("b").of(registration(ALL), ends(4, 10), 5)).isEmpty();
    assertThat(preferred("b").of(registration(ALL), ends(5, 10), 5))
        .as("it is at the end, as the consumer")
        .contains(SECOND);
    assertThat(preferred("b").of(registration(List.of(LEADER, THIRD)), ends(10, 10), 5)).isEmpty();
    register(SECOND, "b");
    assertThat(preferred("b").of(registration(ALL), ends(10, 10), 5)).as("fenced").isEmpty();
  }

  private void racks(String first, String second, String third) {
    register(LEADER, first);
    register(SECOND, second);
    register(THIRD, third);
    for (BrokerRegistration broker : BrokersImage.of(image).byId().values()) {
      image = image.apply(new BrokerUnfenced(broker.id(), broker.epoch()));
    }
    images.publish(image);
  }

  private void register(BrokerId id, String rack) {
    image =
        image.apply(
            new BrokerRegistered(
                new BrokerRegistration(
                    id, new UUID(0, id.value()), image.version(), List.of(), rack, true)));
    images.publish(image);
  }

  private static PartitionRegistration registration(List<BrokerId> isr) {
    return new PartitionRegistration(ALL, isr, LEADER, 0, 0);
  }

  private PreferredReplica preferred(String rack) {
    return new PreferredReplica(new PartitionLookup(proxy(Replicas.class, Map.of()), images), rack);
  }

  private static Partition ends(long second, long third) {
    Map<BrokerId, OptionalLong> ends =
        Map.of(SECOND, OptionalLong.of(second), THIRD, OptionalLong.of(third));
    return proxy(Partition.class, ends);
  }

  private static <T> T proxy(Class<T> type, Map<BrokerId, OptionalLong> ends) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              if (method.getName().equals("followerEnd")) {
                return ends.getOrDefault(arguments[0], OptionalLong.empty());
              }
              throw new UnsupportedOperationException(method.getName());
            }));
  }
}
