package dev.ritsem.broker.coordinator.group.classic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.group.classic.ConsumerProtocol.Subscription;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.log.Allocations;
import dev.ritsem.broker.metadata.topic.TopicNames;
import dev.ritsem.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsumerProtocolTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void subscriptionsOfEveryVersionAreRead(int version) {
    Subscription read =
        ConsumerProtocol.subscription(Consumers.subscription(version, List.of(1, 2))).orElseThrow();

    assertThat(read.topics()).containsExactly(Consumers.TOPIC);
    assertThat(Set.copyOf(Consumers.listOf(read.owned())))
        .isEqualTo(
            version == 0
                ? Set.of()
                : Set.of(
                    new TopicPartition(Consumers.TOPIC, 1),
                    new TopicPartition(Consumers.TOPIC, 2)));
    assertThat(read.hasGeneration()).isEqualTo(version >= 2);
  }

  /** Each invalid byte becomes a character of three bytes, and the group could not store it. */
  @Test
  void aNameThatOutgrowsAStringOfTheProtocolIsMalformed() {
    byte[] name = new byte[20_000];
    Arrays.fill(name, (byte) 0xFF);
    ByteBuffer subscription = ByteBuffer.allocate(12 + name.length);
    subscription.putShort((short) 0).putInt(1).putShort((short) name.length).put(name).putInt(-1);

    assertThat(ConsumerProtocol.subscription(Bytes.wrap(subscription.array())).isPresent())
        .isFalse();
  }

  @Test
  void anAssignmentThatWouldFillTheHeapIsNotRead() {
    List<TopicPartition> many =
        IntStream.rangeClosed(0, ConsumerProtocol.PARTITIONS_MAX)
            .mapToObj(index -> new TopicPartition("t", index))
            .toList();

    assertThat(ConsumerProtocol.assignment(ConsumerProtocol.writeAssignment(0, many))).isEmpty();
  }

  @Test
  void readingASubscriptionBuildsNothingForItsPartitions() throws Exception {
    Bytes owning = Consumers.subscription(3, IntStream.range(0, 50_000).boxed().toList());

    assertThat(Allocations.bytesOf(() -> ConsumerProtocol.subscription(owning).orElseThrow()))
        .isLessThan(10_000);
  }

  @Test
  void repeatedPartitionsCountTowardsTheLimit() {
    int count = ConsumerProtocol.PARTITIONS_MAX + 1;
    // Partition 0 of the topic with an empty name, over and over.
    ByteBuffer repeated = ByteBuffer.allocate(16 + count * Integer.BYTES);
    repeated.putShort((short) 0).putInt(1).putShort((short) 0).putInt(count);

    assertThat(ConsumerProtocol.assignment(Bytes.wrap(repeated.array()))).isEmpty();
  }

  @Test
  void partitionsOfANameThatIsTooLongForATopicAreNotRead() {
    String longest = "t".repeat(TopicNames.LENGTH_MAX);

    assertThat(ConsumerProtocol.assignment(assignmentOf(longest))).isPresent();
    assertThat(ConsumerProtocol.assignment(assignmentOf(longest + "t"))).isEmpty();
  }

  @Test
  void topicsMayBeRepeatedOrHaveNoPartitions() {
    EncodedPartitions all = encoded("a21", "b", "c3", "a01", "d");

    assertThat(Consumers.listOf(all)).hasToString("[a-2, a-1, c-3, a-0, a-1]");
    assertThat(all.containsAll(encoded("c3", "x", "a0122"))).isTrue();
    assertThat(all.containsAll(encoded("a3"))).isFalse();
    assertThat(all.containsAll(encoded("b0"))).isFalse();
  }

  @Test
  void aNegativePartitionIsMalformed() {
    assertThat(ConsumerProtocol.assignment(Consumers.assignment(-1))).isEmpty();
  }

  /** Each text has a letter for the topic and a digit for each partition. */
  private static EncodedPartitions encoded(String... topics) {
    ByteBuffer out = ByteBuffer.allocate(200).putInt(topics.length);
    for (String topic : topics) {
      out.putShort((short) 1).put((byte) topic.charAt(0)).putInt(topic.length() - 1);
      topic.chars().skip(1).forEach(digit -> out.putInt(digit - '0'));
    }
    return EncodedPartitions.read(out.flip());
  }

  private static Optional<Set<TopicPartition>> assigned(Bytes bytes) {
    return ConsumerProtocol.assignment(bytes).map(Consumers::listOf).map(Set::copyOf);
  }

  private static Bytes assignmentOf(String topic) {
    return ConsumerProtocol.writeAssignment(0, List.of(new TopicPartition(topic, 0)));
  }

  @Test
  void assignmentsAreReadAndNoBytesMeanAnEmptyOne() {
    assertThat(assigned(Consumers.assignment(7)))
        .contains(Set.of(new TopicPartition(Consumers.TOPIC, 7)));
    assertThat(assigned(Bytes.EMPTY)).contains(Set.of());
  }

  @Test
  void theRackOfAMemberIsRead() {
    assertThat(
            ConsumerProtocol.subscription(Consumers.subscriptionOf("rack-7"))
                .map(Subscription::rackId))
        .contains("rack-7");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 9})
  void assignmentsAreWrittenAsConsumersReadThem(int version) {
    Set<TopicPartition> partitions =
        Set.of(new TopicPartition("a", 3), new TopicPartition("a", 1), new TopicPartition("b", 0));
    Bytes written = ConsumerProtocol.writeAssignment(version, partitions);
    assertThat(Consumers.partitionsOf(written)).containsExactlyInAnyOrder("a-1", "a-3", "b-0");
    assertThat(assigned(written)).contains(partitions);
    assertThat(ConsumerProtocol.hasUserData(written)).isFalse();
    assertThat(ConsumerProtocol.hasUserData(Consumers.assignmentWithUserData())).isTrue();
  }

  @Test
  void aNonSubscriptionIsDetected() {
    assertThat(ConsumerProtocol.subscription(Bytes.EMPTY)).isEmpty();
    assertThat(ConsumerProtocol.subscription(GroupUnderTest.bytes("not a subscription"))).isEmpty();
    assertThat(ConsumerProtocol.topics(List.of(Bytes.EMPTY))).isNull();
  }

  @Test
  void corruptBytesAreReadOrRejected() {
    Seeds.forEach(
        ConsumerProtocolTest.class,
        50,
        seed -> {
          Random random = Seeds.random(seed);
          byte[] bytes = Consumers.subscription(3, List.of(1, 2, 3)).array().clone();
          for (int i = 0; i < 3; i++) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
          }
          Bytes damaged = Bytes.wrap(Arrays.copyOf(bytes, random.nextInt(bytes.length + 1)));
          ConsumerProtocol.subscription(damaged).ifPresent(read -> Consumers.listOf(read.owned()));
          ConsumerProtocol.assignment(damaged).ifPresent(Consumers::listOf);
          ConsumerProtocol.hasUserData(damaged);
        });
  }
}
