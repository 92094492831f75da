package dev.ritsem.multijvm.group;

import dev.ritsem.multijvm.Reachable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * A worker of a share group in a thread of its own. It accepts most records, releases and rejects
 * some, stands still at times, and ends again and again without a word, to begin as a new member.
 */
final class ShareWorker implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(10);
  private static final int LIFE_SECONDS_MAX = 30;

  /** Longer than a member may hold a record. */
  private static final Duration STALL = Duration.ofSeconds(ShareLedger.LOCK_SECONDS + 1);

  private final Reachable nodes;
  private final String group;
  private final String topic;
  private final ShareLedger ledger;
  private final Random random;
  private final Thread thread;
  private volatile boolean isCalm;
  private volatile boolean isEnding;

  ShareWorker(Reachable nodes, String group, String topic, ShareLedger ledger, Random random) {
    this.nodes = nodes;
    this.group = group;
    this.topic = topic;
    this.ledger = ledger;
    this.random = random;
    this.thread = new Thread(this::run, "share-member");
    thread.start();
  }

  /** From now on it accepts everything and does not end. */
  void calmDown() {
    isCalm = true;
  }

  private void run() {
    while (!isEnding) {
      long bornNanos = System.nanoTime();
      long endNanos = bornNanos + random.nextInt(LIFE_SECONDS_MAX) * 1_000_000_000L;
      try (KafkaShareConsumer<byte[], byte[]> consumer = newConsumer()) {
        consumer.subscribe(List.of(topic));
        while (!isEnding && (isCalm || System.nanoTime() < endNanos)) {
          work(consumer, bornNanos);
        }
        if (!isEnding) {
          consumer.poll(POLL);
          consumer.close(Duration.ZERO);
        }
      } catch (KafkaException | IllegalStateException e) {
        // A fault ended it. The next life begins.
        LockSupport.parkNanos(POLL.toNanos());
      }
    }
  }

  private KafkaShareConsumer<byte[], byte[]> newConsumer() {
    return new KafkaShareConsumer<>(
        Map.of(
            "bootstrap.servers",
            nodes.bootstrap(),
            "group.id",
            group,
            "share.acknowledgement.mode",
            "explicit",
            "reconnect.backoff.max.ms",
            200),
        new ByteArrayDeserializer(),
        new ByteArrayDeserializer());
  }

  private void work(KafkaShareConsumer<byte[], byte[]> consumer, long bornNanos) {
    List<ConsumerRecord<byte[], byte[]>> settled = new ArrayList<>();
    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
      ledger.delivered(record, bornNanos);
      AcknowledgeType type = choose();
      if (type != AcknowledgeType.RELEASE) {
        ledger.finishing(record, type == AcknowledgeType.ACCEPT);
        settled.add(record);
      }
      consumer.acknowledge(record, type);
    }
    if (!isCalm && random.nextInt(200) == 0) {
      LockSupport.parkNanos(STALL.toNanos());
    }
    Map<TopicIdPartition, Optional<KafkaException>> results = consumer.commitSync(COMMIT_LIMIT);
    results.forEach((partition, error) -> {
      if (error.isEmpty()) {
        settled.stream()
            .filter(record -> record.partition() == partition.partition())
            .forEach(ledger::settled);
      }
    });
  }

  private AcknowledgeType choose() {
    int chance = isCalm ? 0 : random.nextInt(100);
    return chance < 90
        ? AcknowledgeType.ACCEPT
        : chance < 98 ? AcknowledgeType.RELEASE : AcknowledgeType.REJECT;
  }

  @Override
  public void close() {
    isEnding = true;
    try {
      thread.join(Duration.ofMinutes(2).toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
