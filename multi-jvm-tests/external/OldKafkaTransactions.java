import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.AppInfoParser;

/**
 * Makes transactions as a program of 2021 would. Compiled at run time against the jars of
 * kafka-clients-2.8.xml, hence outside the test sources. Prints one line per thing that is right
 * and ends with an exception at the first that is not.
 *
 * <p>java -cp JARS OldKafkaTransactions.java BOOTSTRAP
 */
final class OldKafkaTransactions {
  private static final int PARTITIONS = 3;
  private static final long LIMIT_NANOS = Duration.ofSeconds(60).toNanos();

  private final Map<String, Object> base;

  private OldKafkaTransactions(String bootstrap) {
    this.base = Collections.singletonMap("bootstrap.servers", bootstrap);
  }

  public static void main(String[] args) throws Exception {
    say("client " + AppInfoParser.getVersion());
    OldKafkaTransactions program = new OldKafkaTransactions(args[0]);
    program.commitAndAbort();
    say("committed and aborted");
    program.holdBack();
    say("an open transaction holds readers back");
    program.processOnce();
    say("offsets are committed with the transaction");
    program.fence();
    say("a zombie is fenced");
    program.takeTooLong();
    say("who takes too long is aborted");
  }

  private void commitAndAbort() throws Exception {
    create("old-whole");
    try (KafkaProducer<byte[], byte[]> producer = producer("old-whole", 60_000)) {
      producer.initTransactions();
      for (int i = 0; i < 6; i++) {
        producer.beginTransaction();
        sendToAll(producer, "old-whole", "v" + i);
        if (i % 3 == 1) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }
    for (int p = 0; p < PARTITIONS; p++) {
      awaitValues("old-whole", p, List.of("v0", "v2", "v3", "v5"));
    }
  }

  private void holdBack() throws Exception {
    create("old-open");
    try (KafkaProducer<byte[], byte[]> plain = producer(null, 0);
        KafkaProducer<byte[], byte[]> open = producer("old-open", 60_000)) {
      sendToAll(plain, "old-open", "before");
      open.initTransactions();
      open.beginTransaction();
      sendToAll(open, "old-open", "open");
      sendToAll(plain, "old-open", "after");
      check(committedEnd("old-open", 0) == 1, "a reader sees beyond an open transaction");
      open.commitTransaction();
    }
    awaitValues("old-open", 0, List.of("before", "open", "after"));
  }

  private void processOnce() throws Exception {
    create("old-input");
    create("old-output");
    TopicPartition from = new TopicPartition("old-input", 0);
    Map<String, Object> member = new HashMap<>();
    member.put("group.id", "old-group");
    try (KafkaProducer<byte[], byte[]> producer = producer("old-process", 60_000);
        KafkaConsumer<byte[], byte[]> consumer = consumer(member)) {
      producer.initTransactions();
      producer.beginTransaction();
      sendToAll(producer, "old-input", "read");
      producer.commitTransaction();
      consumer.subscribe(List.of("old-input"));
      long deadline = System.nanoTime() + LIMIT_NANOS;
      while (consumer.poll(Duration.ofMillis(100)).isEmpty()) {
        check(System.nanoTime() < deadline, "nothing to read");
      }
      for (int next = 1; next <= 4; next++) {
        producer.beginTransaction();
        send(producer, "old-output", 0, "w" + next);
        producer.sendOffsetsToTransaction(
            Map.of(from, new OffsetAndMetadata(next)), consumer.groupMetadata());
        if (next % 2 == 0) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
        long committed = consumer.committed(Collections.singleton(from)).get(from).offset();
        check(committed == (next % 2 == 0 ? next - 1 : next), "committed " + committed);
      }
    }
    awaitValues("old-output", 0, List.of("w1", "w3"));
  }

  private void fence() throws Exception {
    create("old-fenced");
    try (KafkaProducer<byte[], byte[]> zombie = producer("old-fenced", 60_000)) {
      zombie.initTransactions();
      zombie.beginTransaction();
      sendToAll(zombie, "old-fenced", "of the zombie");
      try (KafkaProducer<byte[], byte[]> next = producer("old-fenced", 60_000)) {
        next.initTransactions();
        mustBeFenced(zombie);
        next.beginTransaction();
        sendToAll(next, "old-fenced", "of the next");
        next.commitTransaction();
      }
    }
    awaitValues("old-fenced", 0, List.of("of the next"));
  }

  private void takeTooLong() throws Exception {
    create("old-late");
    // Long enough for what is sent, also on a machine that stands still for a while.
    try (KafkaProducer<byte[], byte[]> slow = producer("old-late", 6_000)) {
      slow.initTransactions();
      slow.beginTransaction();
      sendToAll(slow, "old-late", "too late");
      long deadline = System.nanoTime() + LIMIT_NANOS;
      // The record and the marker that aborted it.
      while (committedEnd("old-late", 0) != 2) {
        check(System.nanoTime() < deadline, "nobody aborts it");
        Thread.sleep(20);
      }
      mustBeFenced(slow);
    }
    awaitValues("old-late", 0, List.of());
  }

  private static void mustBeFenced(KafkaProducer<byte[], byte[]> producer) {
    try {
      producer.commitTransaction();
    } catch (ProducerFencedException | InvalidProducerEpochException fenced) {
      return;
    } catch (KafkaException other) {
      throw new AssertionError("not fenced", other);
    }
    throw new AssertionError("not fenced");
  }

  private void create(String topic) throws Exception {
    try (Admin admin = Admin.create(base)) {
      admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1))).all().get();
    }
  }

  /** Without an id it is a plain producer. */
  private KafkaProducer<byte[], byte[]> producer(String transactionalId, int timeoutMs) {
    Map<String, Object> config = new HashMap<>(base);
    if (transactionalId != null) {
      config.put("transactional.id", transactionalId);
      config.put("transaction.timeout.ms", timeoutMs);
    }
    return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
  }

  private KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> more) {
    Map<String, Object> config = new HashMap<>(base);
    config.put("auto.offset.reset", "earliest");
    config.put("enable.auto.commit", "false");
    config.put("isolation.level", "read_committed");
    config.putAll(more);
    return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private static void sendToAll(KafkaProducer<byte[], byte[]> producer, String topic, String value)
      throws Exception {
    for (int p = 0; p < PARTITIONS; p++) {
      send(producer, topic, p, value);
    }
  }

  private static void send(
      KafkaProducer<byte[], byte[]> producer, String topic, int partition, String value)
      throws Exception {
    producer.send(new ProducerRecord<>(topic, partition, null, value.getBytes(UTF_8))).get();
  }

  private long committedEnd(String topic, int partition) {
    TopicPartition wanted = new TopicPartition(topic, partition);
    try (KafkaConsumer<byte[], byte[]> consumer = consumer(Map.of())) {
      return consumer.endOffsets(List.of(wanted)).get(wanted);
    }
  }

  /** Markers come after the answer to a commit, so what is to be seen may have to be waited for. */
  private void awaitValues(String topic, int partition, List<String> wanted) {
    TopicPartition from = new TopicPartition(topic, partition);
    long deadline = System.nanoTime() + LIMIT_NANOS;
    List<String> seen = new ArrayList<>();
    try (KafkaConsumer<byte[], byte[]> consumer = consumer(Map.of())) {
      consumer.assign(List.of(from));
      while (!isAtTheEnd(consumer, from) || seen.size() < wanted.size()) {
        check(System.nanoTime() < deadline, topic + ": seen " + seen + " of " + wanted);
        consumer
            .poll(Duration.ofMillis(50))
            .forEach(record -> seen.add(new String(record.value(), UTF_8)));
      }
    }
    check(seen.equals(wanted), topic + ": seen " + seen + ", wanted " + wanted);
  }

  private static boolean isAtTheEnd(KafkaConsumer<byte[], byte[]> consumer, TopicPartition of) {
    return consumer.position(of) >= consumer.endOffsets(List.of(of)).get(of);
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
