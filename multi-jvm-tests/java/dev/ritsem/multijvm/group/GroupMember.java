package dev.ritsem.multijvm.group;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Reachable;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;

/**
 * One consumer of a group with its own thread: it reads, reports its processed records to the
 * ledger, commits after each poll, and continues after any error until it is closed or crashes.
 */
final class GroupMember implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(10);
  private static final Duration END_LIMIT = Duration.ofSeconds(60);
  private static final Comparator<TopicPartition> BY_NAME =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

  private final String name;
  private final WorkLedger ledger;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private final Thread thread;
  private final AtomicInteger assignments = new AtomicInteger();
  private volatile Set<TopicPartition> owned = Set.of();
  private volatile int generation = -1;
  private volatile long stallNanos;
  private volatile @Nullable GroupMembershipOperation end;
  private volatile @Nullable RuntimeException failure;

  private GroupMember(
      String name,
      KafkaConsumer<byte[], byte[]> consumer,
      BiConsumer<Consumer<?, ?>, ConsumerRebalanceListener> subscription,
      WorkLedger ledger) {
    this.name = name;
    this.ledger = ledger;
    this.consumer = consumer;
    this.thread = new Thread(() -> run(subscription), "member-" + name);
    thread.start();
  }

  /** A member that subscribes to one topic. */
  static GroupMember start(
      Reachable nodes,
      String group,
      String name,
      String topic,
      MemberKind kind,
      Map<String, Object> overrides,
      WorkLedger ledger) {
    return start(
        nodes,
        group,
        name,
        kind,
        overrides,
        ledger,
        (consumer, listener) -> consumer.subscribe(List.of(topic), listener));
  }

  /** A member with this subscription. */
  static GroupMember start(
      Reachable nodes,
      String group,
      String name,
      MemberKind kind,
      Map<String, Object> overrides,
      WorkLedger ledger,
      BiConsumer<Consumer<?, ?>, ConsumerRebalanceListener> subscription) {
    Map<String, Object> config = new HashMap<>(kind.config());
    config.put("group.id", group);
    config.put("client.id", name);
    // What a test does with nodes must be noticed sooner than a user needs it.
    config.put("reconnect.backoff.max.ms", 200);
    config.putAll(overrides);
    return new GroupMember(name, Clients.consumer(nodes, config), subscription, ledger);
  }

  String name() {
    return name;
  }

  /** Its partitions at the end of the last poll. */
  Set<TopicPartition> owned() {
    return owned;
  }

  /** Generation or member epoch when it last came back from a poll; -1 before it is a member. */
  int generation() {
    return generation;
  }

  /** The number of its assignments. */
  int assignments() {
    return assignments.get();
  }

  /** What ended it, if it was not the test; null if nothing did. */
  @Nullable RuntimeException failure() {
    return failure;
  }

  /** The processing time of each poll, before the commit. */
  void stall(Duration time) {
    stallNanos = time.toNanos();
  }

  /** Simulates the end of its process, without a LeaveGroup request. */
  void crash() {
    end = GroupMembershipOperation.REMAIN_IN_GROUP;
    // It may be waiting for a node that is paused.
    consumer.wakeup();
    awaitEnd();
  }

  /** It leaves the group, unless it is static, as a client does that is closed. */
  @Override
  public void close() {
    if (end == null) {
      beginToLeave();
    }
    awaitEnd();
  }

  /** Begins to leave; {@link #close} waits for it. */
  void beginToLeave() {
    end = GroupMembershipOperation.DEFAULT;
  }

  private void awaitEnd() {
    try {
      thread.join(END_LIMIT.toMillis() + COMMIT_LIMIT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (thread.isAlive()) {
      throw new AssertionError(name + " does not end: " + Arrays.toString(thread.getStackTrace()));
    }
  }

  private void run(BiConsumer<Consumer<?, ?>, ConsumerRebalanceListener> subscription) {
    try {
      subscription.accept(consumer, new Listener());
      while (end == null) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        look();
        LockSupport.parkNanos(stallNanos);
        stallNanos = 0;
        if (end != GroupMembershipOperation.REMAIN_IN_GROUP) {
          process(records);
        }
      }
    } catch (WakeupException crashed) {
      // Only crash() wakes it up.
    } catch (RuntimeException e) {
      failure = e;
    } finally {
      owned = Set.of();
      boolean isCrash = end == GroupMembershipOperation.REMAIN_IN_GROUP;
      CloseOptions how =
          CloseOptions.timeout(isCrash ? Duration.ZERO : END_LIMIT)
              .withGroupMembershipOperation(isCrash ? end : GroupMembershipOperation.DEFAULT);
      closeQuietly(how);
    }
  }

  private void closeQuietly(CloseOptions how) {
    try {
      consumer.close(how);
    } catch (KafkaException e) {
      // Without a coordinator it cannot leave the group.
    }
  }

  /** An assignment counts if the generation was the same before and after it was looked at. */
  private void look() {
    int before = consumer.groupMetadata().generationId();
    Set<TopicPartition> now = new TreeSet<>(BY_NAME);
    now.addAll(consumer.assignment());
    if (consumer.groupMetadata().generationId() == before) {
      ledger.owns(name, before, now);
      generation = before;
      owned = now;
    }
  }

  private void process(ConsumerRecords<byte[], byte[]> records) {
    for (ConsumerRecord<byte[], byte[]> record : records) {
      ledger.processed(new TopicPartition(record.topic(), record.partition()), record.offset());
    }
    Map<TopicPartition, OffsetAndMetadata> next = records.nextOffsets();
    if (next.isEmpty()) {
      return;
    }
    try {
      consumer.commitSync(next, COMMIT_LIMIT);
      next.forEach((partition, offset) -> ledger.committed(name, partition, offset.offset()));
    } catch (KafkaException e) {
      // The commit failed or timed out: another member processes these records again, which is
      // allowed.
    }
  }

  private final class Listener implements ConsumerRebalanceListener {
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      assignments.incrementAndGet();
      // The first position() fetches the offsets of all partitions, so read the ledger before it.
      Map<TopicPartition, Long> acknowledged = new HashMap<>();
      partitions.forEach(partition -> acknowledged.put(partition, ledger.committed(partition)));
      acknowledged.forEach(this::checkStart);
    }

    /** The start offset may not be lower than a commit that was acknowledged before its fetch. */
    private void checkStart(TopicPartition partition, long least) {
      if (end == GroupMembershipOperation.REMAIN_IN_GROUP) {
        return;
      }
      try {
        ledger.told(name, partition, consumer.position(partition, COMMIT_LIMIT), least);
      } catch (KafkaException e) {
        // No response yet; the next poll retries.
      }
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
  }

  @Override
  public String toString() {
    return "%s in generation %d with %s%s"
        .formatted(name, generation, owned, failure == null ? "" : ", ended by " + failure);
  }
}
