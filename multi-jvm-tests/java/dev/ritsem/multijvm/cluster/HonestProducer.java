package dev.ritsem.multijvm.cluster;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Reachable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * A user who writes one record after the other, and measures how long each acknowledgement takes.
 */
final class HonestProducer implements AutoCloseable {
  private static final long STEP_NANOS = Duration.ofMillis(20).toNanos();

  private final KafkaProducer<byte[], byte[]> producer;
  private final String topic;
  private final Thread thread;

  /** Guarded by this. */
  private List<Long> nanos = new ArrayList<>();

  private volatile boolean isStopping;
  private volatile @Nullable Exception failure;

  HonestProducer(Reachable nodes, String topic) {
    this.producer = Clients.producer(nodes, Map.of("acks", "all", "delivery.timeout.ms", 120_000));
    this.topic = topic;
    this.thread = new Thread(this::run, "honest-producer");
    thread.start();
  }

  private void run() {
    while (!isStopping) {
      long begin = System.nanoTime();
      try {
        var _ = producer.send(new ProducerRecord<>(topic, new byte[100])).get();
      } catch (ExecutionException e) {
        failure = e;
      } catch (InterruptedException e) {
        return;
      }
      synchronized (this) {
        nanos.add(System.nanoTime() - begin);
      }
      LockSupport.parkNanos(STEP_NANOS);
    }
  }

  /** What 99 % of the records since the last {@link #takeP99} took at most. */
  synchronized Duration p99() {
    List<Long> sorted = nanos.stream().sorted().toList();
    return sorted.isEmpty()
        ? Duration.ZERO
        : Duration.ofNanos(sorted.get(sorted.size() * 99 / 100));
  }

  /** The same, and begins anew. */
  synchronized Duration takeP99() {
    Duration taken = p99();
    nanos = new ArrayList<>();
    return taken;
  }

  /** What was not acknowledged; null if all was. */
  @Nullable Exception failure() {
    return failure;
  }

  @Override
  public void close() {
    isStopping = true;
    thread.interrupt();
    producer.close(Duration.ofSeconds(10));
  }
}
