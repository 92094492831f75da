package dev.ritsem.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.jspecify.annotations.Nullable;

/**
 * One producer that writes 0, 1, 2, … over a topic's partitions in turn until it is closed, and
 * remembers at which offset each number was acknowledged, and when. Its records carry its name, so
 * several loads can share a topic.
 */
public final class NumberedLoad implements AutoCloseable {
  private static final int IN_FLIGHT_MAX = 500;
  // A steady load continues for the served partitions while another one is not served.
  private static final int STEADY_IN_FLIGHT_MAX = 100_000;
  private static final int VALUE_BYTES = 120;
  private static final int DELIVERY_LIMIT_MS = 240_000;
  private static final int REQUEST_LIMIT_MS = 5_000;
  private static final int STEADY_REQUEST_LIMIT_MS = 2_000;
  private static final int PATIENT_REQUEST_LIMIT_MS = 15_000;
  private static final int AS_FAST_AS_IT_GOES = 0;
  private static final long NOT_ACKNOWLEDGED = -1;

  /** The class of the Java client that logs why a batch is repeated. */
  private static final String RETRIES = "org.apache.kafka.clients.producer.internals.Sender";

  private static final Duration DRAIN_LIMIT = Duration.ofMinutes(2);

  // Requests are what costs processor time, not records.
  private static final int STEADY_LINGER_MS = 5;
  private static final int PATIENT_LINGER_MS = 50;

  private final String name;
  private final String topic;
  private final int partitions;
  private final boolean isIdempotent;
  private final long stepNanos;
  private final KafkaProducer<byte[], byte[]> producer;
  private final int inFlightMax;
  private final Semaphore inFlight;
  private final AckGaps gaps;
  private final LastWarnings retries = LastWarnings.of(RETRIES);
  private final Thread sender;
  // Written by the producer's one I/O thread.
  private long[] offsets = new long[1 << 16];
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLongArray acknowledgedByPartition;
  private final AtomicLongArray newestOffsets;
  private final AtomicLongArray openByPartition;
  private volatile @Nullable Exception failure;
  private volatile boolean isStopping;

  private NumberedLoad(
      String name,
      Reachable nodes,
      String topic,
      int partitions,
      boolean isIdempotent,
      int perSecond,
      int requestLimitMs,
      int lingerMs) {
    this.name = name;
    this.topic = topic;
    this.partitions = partitions;
    this.isIdempotent = isIdempotent;
    this.stepNanos = perSecond == AS_FAST_AS_IT_GOES ? 0 : 1_000_000_000L / perSecond;
    this.inFlightMax = stepNanos == 0 ? IN_FLIGHT_MAX : STEADY_IN_FLIGHT_MAX;
    this.inFlight = new Semaphore(inFlightMax);
    this.gaps = new AckGaps(partitions);
    this.acknowledgedByPartition = new AtomicLongArray(partitions);
    this.newestOffsets = new AtomicLongArray(partitions);
    this.openByPartition = new AtomicLongArray(partitions);
    this.producer =
        Clients.producer(
            nodes,
            Map.of(
                "acks",
                isIdempotent ? "all" : "1",
                "enable.idempotence",
                isIdempotent,
                "max.in.flight.requests.per.connection",
                isIdempotent ? 5 : 1,
                "delivery.timeout.ms",
                DELIVERY_LIMIT_MS,
                "max.block.ms",
                DELIVERY_LIMIT_MS,
                "request.timeout.ms",
                requestLimitMs,
                "reconnect.backoff.max.ms",
                100,
                "retry.backoff.ms",
                20,
                "retry.backoff.max.ms",
                100,
                "linger.ms",
                lingerMs));
    Arrays.fill(offsets, NOT_ACKNOWLEDGED);
    this.sender = new Thread(this::send, "load-" + name);
    sender.start();
  }

  static NumberedLoad idempotent(String name, Reachable nodes, String topic, int partitions) {
    return new NumberedLoad(
        name, nodes, topic, partitions, true, AS_FAST_AS_IT_GOES, REQUEST_LIMIT_MS, 1);
  }

  /**
   * An idempotent producer with a fixed rate and a request timeout of two seconds. An isolated node
   * closes no connection, so the producer loses this time for each request to it.
   */
  public static NumberedLoad steady(
      String name, Reachable nodes, String topic, int partitions, int perSecond) {
    return new NumberedLoad(
        name, nodes, topic, partitions, true, perSecond, STEADY_REQUEST_LIMIT_MS, STEADY_LINGER_MS);
  }

  /** A steady load beside a measured one, without requirements for its gaps. */
  public static NumberedLoad patient(
      String name, Reachable nodes, String topic, int partitions, int perSecond) {
    return new NumberedLoad(
        name,
        nodes,
        topic,
        partitions,
        true,
        perSecond,
        PATIENT_REQUEST_LIMIT_MS,
        PATIENT_LINGER_MS);
  }

  /** acks=1 without idempotence: may write twice what a kill left open, but loses nothing. */
  static NumberedLoad acknowledgedByLeader(
      String name, Reachable nodes, String topic, int partitions) {
    return new NumberedLoad(
        name, nodes, topic, partitions, false, AS_FAST_AS_IT_GOES, REQUEST_LIMIT_MS, 1);
  }

  public long acknowledged() {
    return acknowledged.get();
  }

  /** As {@link #acknowledged}, of each partition. */
  public long[] acknowledgedByPartition() {
    long[] counts = new long[partitions];
    Arrays.setAll(counts, acknowledgedByPartition::get);
    return counts;
  }

  /** The offset of the partition that was acknowledged last. */
  public long newestOffset(int partition) {
    return newestOffsets.get(partition);
  }

  /** When acknowledgements came, by partition. */
  public AckGaps gaps() {
    return gaps;
  }

  /** What the producer gave up on last; null if it got everything through. */
  public @Nullable Exception failure() {
    return failure;
  }

  /** Why the producers of this process sent something again, the last times. */
  public String lastRetries() {
    return retries.toString();
  }

  /**
   * Stops sending and returns when everything that was sent has its answer.
   *
   * @param evidence what a failure's message is to show besides the partitions that do not answer
   */
  public void drain(Supplier<String> evidence) {
    isStopping = true;
    Deadline.in(DRAIN_LIMIT)
        .await(
            "everything that " + this + " sent is answered",
            () -> !sender.isAlive() && inFlight.availablePermits() == inFlightMax,
            () ->
                "; open by partition: %s\nlast retries:\n%s\n%s"
                    .formatted(openByPartition, retries, evidence.get()));
  }

  /** Stops sending, waits for the requests in flight, closes the producer. */
  @Override
  public void close() {
    isStopping = true;
    boolean interrupted = false;
    try {
      sender.join(Duration.ofMinutes(1).toMillis());
    } catch (InterruptedException e) {
      interrupted = true;
    }
    producer.close(Duration.ofMillis(DELIVERY_LIMIT_MS));
    retries.end();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void send() {
    long due = System.nanoTime();
    try {
      for (int number = 0; !isStopping; number++) {
        due += stepNanos;
        while (stepNanos > 0 && System.nanoTime() < due) {
          LockSupport.parkNanos(due - System.nanoTime());
        }
        int sent = number;
        while (!inFlight.tryAcquire(100, TimeUnit.MILLISECONDS)) {
          if (isStopping) {
            return;
          }
        }
        openByPartition.incrementAndGet(number % partitions);
        byte[] value = ByteBuffer.allocate(VALUE_BYTES).putLong(number).array();
        Future<RecordMetadata> _ =
            producer.send(
                new ProducerRecord<>(topic, number % partitions, name.getBytes(UTF_8), value),
                (metadata, error) -> {
                  openByPartition.decrementAndGet(sent % partitions);
                  inFlight.release();
                  if (error == null) {
                    acknowledge(sent, metadata.offset());
                  } else {
                    failure = error;
                  }
                });
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      failure = e;
    }
  }

  private void acknowledge(int number, long offset) {
    if (number >= offsets.length) {
      int from = offsets.length;
      offsets = Arrays.copyOf(offsets, from * 2);
      Arrays.fill(offsets, from, offsets.length, NOT_ACKNOWLEDGED);
    }
    offsets[number] = offset;
    acknowledged.incrementAndGet();
    newestOffsets.set(number % partitions, offset);
    acknowledgedByPartition.incrementAndGet(number % partitions);
    gaps.acknowledged(number % partitions);
  }

  /**
   * Compares the acknowledged records with those of the topic.
   *
   * @param stored all records of each partition
   */
  public void check(List<List<ConsumerRecord<byte[], byte[]>>> stored) {
    long found = 0;
    for (int p = 0; p < partitions; p++) {
      long last = -1;
      List<String> wrong = new ArrayList<>();
      for (ConsumerRecord<byte[], byte[]> record : stored.get(p)) {
        if (!Arrays.equals(record.key(), name.getBytes(UTF_8))) {
          continue;
        }
        long number = ByteBuffer.wrap(record.value()).getLong();
        if (isIdempotent && number != last + partitions && !(last == -1 && number == p)) {
          wrong.add(number + " after " + last + " at offset " + record.offset());
        }
        if (number < offsets.length && offsets[(int) number] == record.offset()) {
          found++;
        }
        last = Math.max(last, number);
      }
      assertThat(wrong).as("%s in partition %d: order and duplicates", this, p).isEmpty();
    }
    assertThat(found)
        .as("%s: acknowledged records at their offsets", this)
        .isEqualTo(acknowledged.get());
  }

  @Override
  public String toString() {
    return (isIdempotent ? "idempotent" : "acks=1") + " load " + name;
  }
}
