package dev.ritsem.multijvm.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.UnreleasedInstanceIdException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/**
 * Compatibility with the consumer of kafka-clients, in the classic and in the consumer protocol.
 */
@Tag("pre-merge")
@Timeout(600)
class GroupClientsIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(100);
  private static final int PARTITIONS = 6;
  private static final int LONG_SESSION_MS = 60_000;
  @RegisterExtension static final RealNodes NODES = new RealNodes();
  @TempDir static Path directory;
  private static RealNode node;

  @BeforeAll
  static void startNode() {
    node = NODES.start(directory, MemberKind.quickGroups());
  }

  @ParameterizedTest
  @EnumSource
  void membersShareThePartitionsWhileOthersJoinLeaveAndCrash(MemberKind kind) {
    try (AuditedGroup group = AuditedGroup.start(node, "sharing-" + kind, PARTITIONS, 1)) {
      GroupMember first = group.join(kind);
      group.awaitEvenSpread();
      GroupMember second = group.join(kind);
      group.awaitEvenSpread();
      group.join(kind);
      group.awaitEvenSpread();
      group.leave(first);
      group.awaitEvenSpread();
      group.crash(second);
      group.awaitEvenSpread();
      group.awaitProgress();
      group.audit();
    }
  }

  /** An application may start its work in the callbacks alone. */
  @ParameterizedTest
  @EnumSource
  void theListenerOfAJoiningMemberLearnsOfEachPartition(MemberKind kind) {
    String topic = "listening-" + kind;
    Clients.createTopic(node, topic, PARTITIONS, Map.of());
    Set<TopicPartition> assigned = new HashSet<>();
    ConsumerRebalanceListener listener =
        new ConsumerRebalanceListener() {
          @Override
          public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            assigned.removeAll(partitions);
          }

          @Override
          public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            assigned.addAll(partitions);
          }
        };
    try (KafkaConsumer<byte[], byte[]> first = consumer(topic, kind, Map.of());
        KafkaConsumer<byte[], byte[]> second = consumer(topic, kind, Map.of())) {
      first.subscribe(List.of(topic));
      Deadline.in(LIMIT)
          .await(
              "the first one has all",
              () -> {
                first.poll(POLL);
                return first.assignment().size() == PARTITIONS;
              });
      second.subscribe(List.of(topic), listener);
      Deadline.in(LIMIT)
          .await(
              "both have half",
              () -> {
                first.poll(POLL);
                second.poll(POLL);
                return first.assignment().size() == PARTITIONS / 2
                    && second.assignment().size() == PARTITIONS / 2;
              });

      assertThat(assigned).isEqualTo(second.assignment());
    }
  }

  @ParameterizedTest
  @EnumSource
  void aMemberContinuesAtTheLastCommit(MemberKind kind) {
    String topic = "resuming-" + kind;
    TopicPartition partition = new TopicPartition(topic, 0);
    Clients.createTopic(node, topic, 1, Map.of());
    produce(partition, 10);
    try (KafkaConsumer<byte[], byte[]> first = consumer(topic, kind, Map.of())) {
      first.subscribe(List.of(topic));
      awaitAssignment(first, Set.of(partition));
      first.commitSync(Map.of(partition, new OffsetAndMetadata(4, "so far")));
    }
    try (Admin admin = Clients.admin(node)) {
      assertThat(
              Clients.answerFor(
                  partition, admin.listConsumerGroupOffsets(topic).partitionsToOffsetAndMetadata()))
          .isEqualTo(new OffsetAndMetadata(4, "so far"));
    }
    try (KafkaConsumer<byte[], byte[]> second = consumer(topic, kind, Map.of())) {
      second.subscribe(List.of(topic));
      assertThat(firstOffset(second)).isEqualTo(4);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aRestartedStaticMemberKeepsItsPartitionsWithoutARebalance(MemberKind kind) {
    String name = "static-" + kind;
    setLongSession(name);
    try (AuditedGroup group = AuditedGroup.start(node, name, PARTITIONS, 1)) {
      GroupMember stays = group.join(kind, instance(kind, "stays"));
      GroupMember restarts = group.join(kind, instance(kind, "restarts"));
      group.awaitEvenSpread();
      group.awaitProgress();
      Set<TopicPartition> owned = restarts.owned();
      int assignments = stays.assignments();

      group.leave(restarts);
      GroupMember restarted = group.join(kind, instance(kind, "restarts"));
      group.awaitEvenSpread();
      group.awaitProgress();

      assertThat(restarted.owned()).isEqualTo(owned);
      assertThat(stays.assignments()).as("assignments of the other one").isEqualTo(assignments);
      group.audit();
    }
  }

  /** A static member with a session that outlasts its restart on a busy machine. */
  private static Map<String, Object> instance(MemberKind kind, String id) {
    return kind.isClassic()
        ? Map.of("group.instance.id", id, "session.timeout.ms", LONG_SESSION_MS)
        : Map.of("group.instance.id", id);
  }

  /** In the consumer protocol the group decides. */
  private static void setLongSession(String group) {
    ConfigEntry session = new ConfigEntry("consumer.session.timeout.ms", "" + LONG_SESSION_MS);
    try (Admin admin = Clients.admin(node)) {
      Clients.answer(
          admin
              .incrementalAlterConfigs(
                  Map.of(
                      new ConfigResource(ConfigResource.Type.GROUP, group),
                      List.of(new AlterConfigOp(session, AlterConfigOp.OpType.SET))))
              .all());
    }
  }

  @ParameterizedTest
  @EnumSource(names = "CONSUMER", mode = Mode.EXCLUDE)
  void aStaticMemberIsFencedByASecondOneOfItsInstanceId(MemberKind kind) {
    String topic = "fenced-" + kind;
    Clients.createTopic(node, topic, 1, Map.of());
    Map<String, Object> instance = Map.of("group.instance.id", "twin");
    try (KafkaConsumer<byte[], byte[]> older = consumer(topic, kind, instance);
        KafkaConsumer<byte[], byte[]> newer = consumer(topic, kind, instance)) {
      older.subscribe(List.of(topic));
      awaitAssignment(older, Set.of(new TopicPartition(topic, 0)));
      newer.subscribe(List.of(topic));
      awaitAssignment(newer, Set.of(new TopicPartition(topic, 0)));

      assertThatThrownBy(() -> pollOn(older)).isInstanceOf(FencedInstanceIdException.class);
    }
  }

  @Test
  void anInstanceIdInUseIsRefusedInTheConsumerProtocol() {
    String topic = "unreleased";
    Clients.createTopic(node, topic, 1, Map.of());
    Map<String, Object> instance = Map.of("group.instance.id", "twin");
    try (KafkaConsumer<byte[], byte[]> older = consumer(topic, MemberKind.CONSUMER, instance);
        KafkaConsumer<byte[], byte[]> newer = consumer(topic, MemberKind.CONSUMER, instance)) {
      older.subscribe(List.of(topic));
      awaitAssignment(older, Set.of(new TopicPartition(topic, 0)));
      newer.subscribe(List.of(topic));

      assertThatThrownBy(() -> pollOn(newer)).isInstanceOf(UnreleasedInstanceIdException.class);
      older.poll(POLL);
      assertThat(older.assignment()).hasSize(1);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aPatternSubscriptionFindsLaterTopics(MemberKind kind) {
    String prefix = "pattern-" + kind;
    Clients.createTopic(node, prefix + "-a", 1, Map.of());
    Clients.createTopic(node, "not-" + prefix + "-a", 1, Map.of());
    Map<String, Object> oftenFresh = Map.of("metadata.max.age.ms", 500);
    try (KafkaConsumer<byte[], byte[]> consumer = consumer(prefix, kind, oftenFresh)) {
      String regex = prefix + "-[a-z]";
      if (kind.isClassic()) {
        consumer.subscribe(Pattern.compile(regex));
      } else {
        consumer.subscribe(new SubscriptionPattern(regex));
      }
      awaitAssignment(consumer, Set.of(new TopicPartition(prefix + "-a", 0)));
      Clients.createTopic(node, prefix + "-b", 1, Map.of());
      awaitAssignment(
          consumer,
          Set.of(new TopicPartition(prefix + "-a", 0), new TopicPartition(prefix + "-b", 0)));
    }
  }

  @ParameterizedTest
  @EnumSource
  void laterPartitionsOfATopicAreReadToo(MemberKind kind) {
    String topic = "growing-" + kind;
    Clients.createTopic(node, topic, 1, Map.of());
    try (KafkaConsumer<byte[], byte[]> consumer =
            consumer(topic, kind, Map.of("metadata.max.age.ms", 500));
        Admin admin = Clients.admin(node)) {
      consumer.subscribe(List.of(topic));
      awaitAssignment(consumer, Set.of(new TopicPartition(topic, 0)));
      Clients.answer(admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all());
      awaitAssignment(consumer, Set.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1)));
    }
  }

  @ParameterizedTest
  @EnumSource
  void aConsumerWithoutMembershipCommitsToo(MemberKind kind) {
    String topic = "assigning-" + kind;
    TopicPartition partition = new TopicPartition(topic, 0);
    Clients.createTopic(node, topic, 1, Map.of());
    try (KafkaConsumer<byte[], byte[]> consumer = consumer(topic, kind, Map.of())) {
      consumer.assign(List.of(partition));
      consumer.commitSync(Map.of(partition, new OffsetAndMetadata(7)));
    }
    try (KafkaConsumer<byte[], byte[]> other = consumer(topic, kind, Map.of())) {
      assertThat(Clients.at(partition, other.committed(Set.of(partition))).offset()).isEqualTo(7);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aFencedMemberCannotCommit(MemberKind kind) {
    String topic = "too-slow-" + kind;
    TopicPartition partition = new TopicPartition(topic, 0);
    Clients.createTopic(node, topic, 1, Map.of());
    produce(partition, 10);
    Map<String, Object> impatient = Map.of("max.poll.interval.ms", 2_000);
    try (KafkaConsumer<byte[], byte[]> slow = consumer(topic, kind, impatient);
        KafkaConsumer<byte[], byte[]> next = consumer(topic, kind, Map.of())) {
      slow.subscribe(List.of(topic));
      awaitAssignment(slow, Set.of(partition));
      next.subscribe(List.of(topic));
      awaitAssignment(next, Set.of(partition));
      // Otherwise committed() may return what a fetch of the poll before has found.
      next.position(partition);
      next.commitSync(Map.of(partition, new OffsetAndMetadata(8)));

      assertThatThrownBy(() -> slow.commitSync(Map.of(partition, new OffsetAndMetadata(3))))
          .isInstanceOf(CommitFailedException.class);
      assertThat(Clients.at(partition, next.committed(Set.of(partition))).offset()).isEqualTo(8);
    }
  }

  @ParameterizedTest
  @EnumSource(names = "CONSUMER", mode = Mode.EXCLUDE)
  void aGroupChangesToTheConsumerProtocolAndBackUnderLoad(MemberKind classic) {
    try (AuditedGroup group = AuditedGroup.start(node, "moving-" + classic, PARTITIONS, 1)) {
      GroupMember first = group.join(classic);
      GroupMember second = group.join(classic);
      group.awaitEvenSpread();
      group.awaitProgress();
      assertThat(group.describe().type()).isEqualTo(GroupType.CLASSIC);

      GroupMember third = group.join(MemberKind.CONSUMER);
      group.awaitEvenSpread();
      group.awaitProgress();
      assertThat(group.describe().type()).isEqualTo(GroupType.CONSUMER);
      group.leave(first);
      GroupMember fourth = group.join(MemberKind.CONSUMER);
      group.leave(second);
      group.awaitEvenSpread();
      group.awaitProgress();

      group.join(classic);
      group.awaitEvenSpread();
      group.leave(third);
      group.leave(fourth);
      group.awaitEvenSpread();
      group.awaitProgress();
      assertThat(group.describe().type()).isEqualTo(GroupType.CLASSIC);
      group.audit();
    }
  }

  private static KafkaConsumer<byte[], byte[]> consumer(
      String group, MemberKind kind, Map<String, Object> overrides) {
    Map<String, Object> config = new HashMap<>(kind.config());
    config.put("group.id", group);
    config.putAll(overrides);
    return Clients.consumer(node, config);
  }

  private static void awaitAssignment(KafkaConsumer<?, ?> consumer, Set<TopicPartition> wanted) {
    Deadline.in(LIMIT)
        .await(
            "the assignment " + wanted,
            () -> {
              consumer.poll(POLL);
              return consumer.assignment().equals(wanted);
            },
            () -> "it is " + consumer.assignment());
  }

  /** The offset of the first record that it is given. */
  private static long firstOffset(KafkaConsumer<byte[], byte[]> consumer) {
    Deadline deadline = Deadline.in(LIMIT);
    while (!deadline.isOver()) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
        return record.offset();
      }
    }
    throw new AssertionError("nothing to read for " + consumer.groupMetadata());
  }

  /** Polls until it throws. */
  private static void pollOn(KafkaConsumer<?, ?> consumer) {
    Deadline deadline = Deadline.in(LIMIT);
    while (!deadline.isOver()) {
      consumer.poll(POLL);
    }
  }

  private static void produce(TopicPartition to, int count) {
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(node, Map.of())) {
      for (int i = 0; i < count; i++) {
        Clients.produce(
            producer, List.of(new ProducerRecord<>(to.topic(), to.partition(), null, new byte[9])));
      }
    }
  }
}
