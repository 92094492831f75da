import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.ConsumerGroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.AppInfoParser;

/**
 * Forms groups as a program of 2021 would. Compiled at run time against the jars of
 * kafka-clients-2.8.xml, hence outside the test sources. Prints one line per thing that is right
 * and ends with an exception at the first that is not.
 *
 * <p>java -cp JARS OldKafkaGroup.java BOOTSTRAP
 */
final class OldKafkaGroup {
  private static final int PARTITIONS = 4;
  private static final int RECORDS = 40;
  private static final long LIMIT_NANOS = Duration.ofSeconds(60).toNanos();

  private final Map<String, Object> base;
  private final String topic;
  private final Class<?> assignor;

  private OldKafkaGroup(String bootstrap, String topic, Class<?> assignor) {
    this.base = Collections.singletonMap("bootstrap.servers", bootstrap);
    this.topic = topic;
    this.assignor = assignor;
  }

  public static void main(String[] args) throws Exception {
    say("client " + AppInfoParser.getVersion());
    new OldKafkaGroup(args[0], "old-eager", RangeAssignor.class).run();
    new OldKafkaGroup(args[0], "old-cooperative", CooperativeStickyAssignor.class).run();
  }

  private void run() throws Exception {
    try (Admin admin = Admin.create(base)) {
      admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1))).all().get();
      produce();
      try (KafkaConsumer<byte[], byte[]> first = consumer("first");
          KafkaConsumer<byte[], byte[]> second = consumer("second")) {
        share(first, second);
        say(topic + " shared by two");
        check(describe(admin).members().size() == 2, "members");
        check(describe(admin).state().toString().equals("Stable"), "state");
        say(topic + " described");
      }
      takeOver();
      check(listed(admin), "not listed");
      Map<TopicPartition, OffsetAndMetadata> offsets =
          admin.listConsumerGroupOffsets(topic).partitionsToOffsetAndMetadata().get();
      check(
          offsets.values().stream().mapToLong(OffsetAndMetadata::offset).sum() == RECORDS,
          "committed " + offsets);
      say(topic + " listed with its offsets");
      admin
          .alterConsumerGroupOffsets(
              topic, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(3)))
          .all()
          .get();
      admin.deleteConsumerGroups(List.of(topic)).all().get();
      check(!listed(admin), "still listed");
      say(topic + " altered and deleted");
    }
  }

  private void produce() {
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(base, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < RECORDS; i++) {
        producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, new byte[] {(byte) i}));
      }
    }
  }

  /** Both read until they own half of the partitions each, and commit half of what there is. */
  private void share(KafkaConsumer<byte[], byte[]> first, KafkaConsumer<byte[], byte[]> second) {
    first.subscribe(List.of(topic));
    second.subscribe(List.of(topic));
    long deadline = System.nanoTime() + LIMIT_NANOS;
    while (first.assignment().size() != 2 || second.assignment().size() != 2) {
      check(System.nanoTime() < deadline, first.assignment() + " and " + second.assignment());
      first.poll(Duration.ofMillis(50));
      second.poll(Duration.ofMillis(50));
    }
    Set<TopicPartition> all = new HashSet<>(first.assignment());
    all.addAll(second.assignment());
    check(all.size() == PARTITIONS, "shared twice: " + all);
    for (KafkaConsumer<byte[], byte[]> member : Arrays.asList(first, second)) {
      Map<TopicPartition, OffsetAndMetadata> half = new HashMap<>();
      for (TopicPartition partition : member.assignment()) {
        half.put(partition, new OffsetAndMetadata(RECORDS / PARTITIONS / 2, "half"));
      }
      commit(member, half);
    }
  }

  /** A member learns that the rebalance is over only when it polls. */
  private static void commit(
      KafkaConsumer<byte[], byte[]> member, Map<TopicPartition, OffsetAndMetadata> offsets) {
    long deadline = System.nanoTime() + LIMIT_NANOS;
    while (true) {
      try {
        member.commitSync(offsets);
        return;
      } catch (RebalanceInProgressException e) {
        check(System.nanoTime() < deadline, "still rebalancing: " + e);
        member.poll(Duration.ofMillis(50));
      }
    }
  }

  /** One alone goes on at the half, to the end. */
  private void takeOver() {
    try (KafkaConsumer<byte[], byte[]> last = consumer("last")) {
      last.subscribe(List.of(topic));
      List<Long> offsets = new ArrayList<>();
      long deadline = System.nanoTime() + LIMIT_NANOS;
      while (offsets.size() < RECORDS / 2) {
        check(System.nanoTime() < deadline, "read " + offsets);
        last.poll(Duration.ofMillis(50)).forEach(record -> offsets.add(record.offset()));
      }
      check(Collections.min(offsets) == RECORDS / PARTITIONS / 2, "from " + offsets);
      last.commitSync();
      say(topic + " taken over at the commit");
    }
  }

  private KafkaConsumer<byte[], byte[]> consumer(String name) {
    Map<String, Object> config = new HashMap<>(base);
    config.put("group.id", topic);
    config.put("client.id", name);
    config.put("auto.offset.reset", "earliest");
    config.put("enable.auto.commit", "false");
    config.put("heartbeat.interval.ms", 300);
    config.put("partition.assignment.strategy", assignor.getName());
    return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private ConsumerGroupDescription describe(Admin admin) throws Exception {
    return admin.describeConsumerGroups(List.of(topic)).all().get().get(topic);
  }

  private boolean listed(Admin admin) throws Exception {
    return admin.listConsumerGroups().all().get().stream()
        .map(ConsumerGroupListing::groupId)
        .anyMatch(topic::equals);
  }

  private static void check(boolean holds, String what) {
    if (!holds) {
      throw new AssertionError(what);
    }
  }

  private static void say(String line) {
    System.out.println(line);
  }
}
