package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;

/** Subscriptions and assignments as Kafka's own consumer writes them. */
final class Consumers {
  static final String TOPIC = "t";

  private Consumers() {}

  /** What a cooperative consumer sends that owns these partitions of the topic. */
  static ClassicProtocol cooperative(int version, Integer... owned) {
    return new ClassicProtocol("cooperative-sticky", subscription(version, List.of(owned)));
  }

  static Bytes subscription(int version, List<Integer> owned) {
    Subscription subscription =
        new Subscription(List.of(TOPIC), null, partitions(owned), 1, Optional.<String>empty());
    return Bytes.copyOf(ConsumerProtocol.serializeSubscription(subscription, (short) version));
  }

  static Bytes assignment(Integer... partitions) {
    return Bytes.copyOf(
        ConsumerProtocol.serializeAssignment(
            new Assignment(partitions(Arrays.asList(partitions)))));
  }

  /** A subscription of a member in that rack. */
  static Bytes subscriptionOf(String rack) {
    return Bytes.copyOf(
        ConsumerProtocol.serializeSubscription(
            new Subscription(List.of(TOPIC), null, List.of(), 1, Optional.of(rack))));
  }

  /** As an assignor writes it that consumers brought along. */
  static Bytes assignmentWithUserData() {
    return Bytes.copyOf(
        ConsumerProtocol.serializeAssignment(
            new Assignment(partitions(List.of(1)), ByteBuffer.wrap(new byte[] {1, 2}))));
  }

  /** What a consumer reads out of an assignment. */
  static List<String> partitionsOf(Bytes assignment) {
    return ConsumerProtocol.deserializeAssignment(assignment.asBuffer()).partitions().stream()
        .map(TopicPartition::toString)
        .toList();
  }

  /** What the coordinator reads, in the order of the bytes. */
  static List<dev.ritsem.base.TopicPartition> listOf(EncodedPartitions encoded) {
    List<dev.ritsem.base.TopicPartition> partitions = new ArrayList<>();
    for (EncodedPartitions.OfTopic topic : encoded) {
      while (topic.numbers().hasRemaining()) {
        partitions.add(new dev.ritsem.base.TopicPartition(topic.name(), topic.numbers().get()));
      }
    }
    return partitions;
  }

  private static List<TopicPartition> partitions(List<Integer> numbers) {
    List<TopicPartition> partitions = new ArrayList<>();
    numbers.forEach(number -> partitions.add(new TopicPartition(TOPIC, number)));
    return partitions;
  }
}
