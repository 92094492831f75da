package dev.ritsem.bench;

import akka.Done;
import akka.japi.Pair;
import akka.stream.BoundedSourceQueue;
import akka.stream.QueueOfferResult;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Measures streams through one node: writing, reading, copying from topic to topic, and the time
 * from one stream to another at a steady rate. One JVM does it all, so that whatever is measured
 * has been compiled before: {@code [key=value …]}.
 */
public final class StreamsBench {
  private static final int PARTITIONS = 6;
  private static final int LIMIT_S = 120;

  /** Records a second while the steady stream is being compiled. */
  private static final int WARM_RATE = 4000;

  /** Records that may wait for the sink of the steady stream, before it counts as broken. */
  private static final int BACKLOG = 1 << 16;

  private static final Map<String, String> FULL_SPEED = producer("5");
  private static final Map<String, String> AT_ONCE = producer("0");

  private final StreamsClient client;
  private final byte[][] payloads;

  /** The stream thread notes when the first record came by; read when the stream is done. */
  private long firstNanos;

  /** From when on records of the steady stream count. */
  private volatile long measuredFromNanos;

  private StreamsBench(StreamsClient client, int size) {
    this.client = client;
    this.payloads = Topics.payloads(size, Topics.PAYLOADS);
  }

  /** Measures everything once, one result line each, and ends the JVM. */
  public static void run(StreamsClient client, String[] arguments) {
    boolean done = false;
    try {
      done = measure(client, new Parameters(arguments, 0));
    } catch (Exception e) {
      e.printStackTrace();
    }
    // The threads of the streams would keep it alive.
    System.exit(done ? 0 : 1);
  }

  private static boolean measure(StreamsClient client, Parameters parameters) throws Exception {
    int size = parameters.number("size", 1024);
    int records = parameters.number("records", 1_000_000);
    int warmup = parameters.number("warmup", 20);
    int rate = parameters.number("rate", 1000);
    int duration = parameters.number("duration", 10);
    parameters.refuseUnused();
    StreamsBench bench = new StreamsBench(client, size);
    bench.warm(records / 8, warmup);
    String from = Topics.fresh("streams-from");
    String to = Topics.fresh("streams-to");
    Topics.create(from, PARTITIONS, 1);
    Topics.create(to, PARTITIONS, 1);
    boolean done =
        Bench.report("write", parameters, figures -> bench.write(from, records, figures))
            && Bench.report("read", parameters, figures -> bench.read(from, records, figures))
            && Bench.report("copy", parameters, figures -> bench.copy(from, to, records, figures));
    Topics.delete(from);
    Topics.delete(to);
    return done
        && Bench.report("steady", parameters, figures -> bench.steady(rate, duration, figures));
  }

  private static Map<String, String> producer(String lingerMs) {
    return Map.of("acks", "all", "enable.idempotence", "true", "linger.ms", lingerMs);
  }

  private void warm(int records, int seconds) throws Exception {
    long start = System.nanoTime();
    while ((System.nanoTime() - start) / 1e9 < seconds) {
      String from = Topics.fresh("warm-from");
      String to = Topics.fresh("warm-to");
      Topics.create(from, PARTITIONS, 1);
      Topics.create(to, PARTITIONS, 1);
      write(from, records, new Measurement());
      read(from, records, new Measurement());
      copy(from, to, records, new Measurement());
      steady(WARM_RATE, 1, new Measurement());
      Topics.delete(from);
      Topics.delete(to);
    }
  }

  private void write(String topic, int records, Measurement measurement) throws Exception {
    MeasuredProcess.Window window = new MeasuredProcess.Window();
    await(
        Source.range(0, records - 1)
            .map(
                n -> new ProducerRecord<byte[], byte[]>(topic, payloads[n & (Topics.PAYLOADS - 1)]))
            .runWith(client.sink(FULL_SPEED), client.system()));
    rate(measurement, window.close(measurement), records);
  }

  private void read(String topic, int records, Measurement measurement) throws Exception {
    MeasuredProcess.Window window = new MeasuredProcess.Window();
    long bytes =
        await(
            client
                .source(partitions(topic))
                .take(records)
                .runWith(
                    Sink.fold(0L, (sum, record) -> sum + record.value().length), client.system()));
    double wall = window.close(measurement);
    if (bytes != (long) records * payloads[0].length) {
      throw new IllegalStateException("read " + bytes + " bytes of " + records + " records");
    }
    rate(measurement, wall, records);
  }

  /** Timed from the first record on: how long a group takes to form is another question. */
  private void copy(String from, String to, int records, Measurement measurement) throws Exception {
    firstNanos = 0;
    MeasuredProcess.Window window = new MeasuredProcess.Window();
    await(
        client.copy(
            from,
            to,
            to,
            records,
            FULL_SPEED,
            () -> firstNanos = firstNanos == 0 ? System.nanoTime() : firstNanos));
    double wall = (System.nanoTime() - firstNanos) / 1e9;
    window.close(measurement);
    rate(measurement, wall, records);
  }

  private static void rate(Measurement measurement, double wall, int records) {
    measurement.put("records_per_s", records / wall);
    cpu(measurement, records);
  }

  private static void cpu(Measurement measurement, long records) {
    double cpu = measurement.get("broker_cpu_s") + measurement.get("client_cpu_s");
    measurement.put("cpu_us_per_record", cpu * 1e6 / records);
  }

  /** Open loop: from the time at which a record was due until another stream has it. */
  private void steady(int rate, int duration, Measurement measurement) throws Exception {
    String topic = Topics.fresh("streams-steady");
    Topics.create(topic, PARTITIONS, 1);
    int warmup = rate * duration / 2;
    int records = warmup + rate * duration;
    measuredFromNanos = Long.MAX_VALUE;
    LatencyHistogram latencies = new LatencyHistogram();
    CompletionStage<Done> read =
        client
            .source(partitions(topic))
            .take(records)
            .runForeach(
                record -> {
                  long due = ByteBuffer.wrap(record.value()).getLong();
                  if (due >= measuredFromNanos) {
                    latencies.add((System.nanoTime() - due) / 1000);
                  }
                },
                client.system());
    Pair<BoundedSourceQueue<byte[]>, CompletionStage<Done>> written =
        Source.<byte[]>queue(BACKLOG)
            .map(value -> new ProducerRecord<byte[], byte[]>(topic, value))
            .toMat(client.sink(AT_ONCE), Keep.both())
            .run(client.system());
    MeasuredProcess.Window window = null;
    OpenLoop loop = new OpenLoop(rate);
    for (int i = 0; i < records; i++) {
      long due = loop.next();
      if (i == warmup) {
        window = new MeasuredProcess.Window();
        measuredFromNanos = due;
      }
      byte[] value = payloads[i & (Topics.PAYLOADS - 1)].clone();
      ByteBuffer.wrap(value).putLong(due);
      if (written.first().offer(value) != QueueOfferResult.enqueued()) {
        throw new IllegalStateException("the sink does not take " + rate + " records a second");
      }
    }
    await(read);
    window.close(measurement);
    written.first().complete();
    await(written.second());
    latencies.into(measurement, "e2e_");
    cpu(measurement, records - warmup);
    Topics.delete(topic);
  }

  private static Set<TopicPartition> partitions(String topic) {
    return IntStream.range(0, PARTITIONS)
        .mapToObj(partition -> new TopicPartition(topic, partition))
        .collect(Collectors.toSet());
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
  }
}
