package dev.ritsem.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A link from the measured cluster to a second one: its throughput beside MirrorMaker 2, its lag,
 * or the pause of a switch.
 */
final class LinkScenario {
  private static final int SIZE = 1_000;
  private static final int POLL_MS = 50;
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private final LinkTarget target;
  private final Properties producer;
  private final String topic = Topics.fresh("link");
  private final List<TopicPartition> partitions;

  private LinkScenario(LinkTarget target, Properties producer, int count) {
    this.target = target;
    this.producer = producer;
    this.partitions =
        IntStream.range(0, count).mapToObj(one -> new TopicPartition(topic, one)).toList();
  }

  static void run(Parameters parameters, Measurement measurement) throws Exception {
    String measure = parameters.text("measure", "copy");
    int count = parameters.number("partitions", 6);
    int replicas = parameters.replicationFactor();
    int megabytes = parameters.number("mb", 3_000);
    int rate = parameters.number("mb_per_s", 20);
    int seconds = parameters.number("duration", 20);
    Properties producer = parameters.producer();
    parameters.refuseUnused();
    try (LinkTarget target = new LinkTarget()) {
      LinkScenario scenario = new LinkScenario(target, producer, count);
      Topics.create(scenario.topic, count, replicas);
      try {
        switch (measure) {
          case "copy" -> scenario.copy(megabytes, measurement);
          case "lag" -> scenario.lag(rate, seconds, measurement);
          case "switch" -> scenario.switchOver(measurement);
          default -> throw new IllegalArgumentException("measure is copy, lag or switch");
        }
      } finally {
        Topics.delete(scenario.topic);
      }
    }
  }

  /** Each copies the same backlog. Its first half is the warm-up. */
  private void copy(int megabytes, Measurement measurement) throws Exception {
    Topics.fill(producer, topic, SIZE, megabytes);
    long records = megabytes * 1_000_000L / SIZE;
    Path directory = Path.of(Parameters.environment("BENCH_STATE", "target/bench"), "mirror");
    writeBack();
    Process mirror =
        new ProcessBuilder(
                target.command(
                    "mirror",
                    "--from",
                    Parameters.bootstrap(),
                    "--topics",
                    topic,
                    "--dir",
                    directory.toString()))
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try {
      measurement.put("mirror_mb_per_s", rateOfSecondHalf(records));
    } finally {
      mirror.destroy();
      mirror.waitFor();
    }
    target.run("topics", "--delete", "--purge", "--topic", topic);
    writeBack();
    createLink();
    measurement.put("mb_per_s", rateOfSecondHalf(records));
    measurement.put(
        "times_mirror", measurement.get("mb_per_s") / measurement.get("mirror_mb_per_s"));
  }

  /** Neither copy pays for the writes before it. */
  private static void writeBack() throws IOException, InterruptedException {
    ManyTopicsScenario.run(List.of("sync"));
  }

  private void createLink() throws IOException, InterruptedException {
    target.run("link", "create", "bench", "--from", Parameters.bootstrap(), "--topics", topic);
  }

  private double rateOfSecondHalf(long records) throws InterruptedException {
    try (KafkaConsumer<byte[], byte[]> consumer = consumerOfTarget()) {
      long first = awaitRecords(consumer, records / 2);
      long start = System.nanoTime();
      if (first > records * 3 / 4) {
        throw new IllegalStateException("the copy was nearly done at the first look: raise mb");
      }
      return (awaitRecords(consumer, records) - first) * SIZE * 1e3 / (System.nanoTime() - start);
    }
  }

  private KafkaConsumer<byte[], byte[]> consumerOfTarget() {
    Properties properties = target.at(Parameters.consumer());
    properties.put("allow.auto.create.topics", "false");
    return new KafkaConsumer<>(
        properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private long awaitRecords(KafkaConsumer<?, ?> consumer, long wanted) throws InterruptedException {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (System.nanoTime() < end) {
      long copied =
          consumer.endOffsets(partitions, LIMIT).values().stream().mapToLong(one -> one).sum();
      if (copied >= wanted) {
        return copied;
      }
      Thread.sleep(POLL_MS);
    }
    throw new IllegalStateException("the copy did not reach " + wanted + " records");
  }

  /**
   * From the time at which a record is due at the source until a consumer of the mirror has it. As
   * long a run before it is the warm-up.
   */
  private void lag(int megabytesPerSecond, int seconds, Measurement measurement) throws Exception {
    createLink();
    int rate = megabytesPerSecond * 1_000_000 / SIZE;
    long records = 2L * seconds * rate;
    LatencyHistogram lags = new LatencyHistogram();
    try (KafkaConsumer<byte[], byte[]> consumer = consumerOfTarget()) {
      consumer.assign(partitions);
      partitions.forEach(consumer::position);
      FutureTask<Void> writing = new FutureTask<>(() -> write(rate, records), null);
      new Thread(writing, "producer").start();
      long end = System.nanoTime() + LIMIT.toNanos();
      long read = 0;
      while (read < records && System.nanoTime() < end) {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(POLL_MS))) {
          if (++read > records / 2) {
            lags.add((System.nanoTime() - ByteBuffer.wrap(record.value()).getLong()) / 1000);
          }
        }
      }
      writing.get();
      if (read < records) {
        throw new IllegalStateException(
            "the mirror has only %s of %s records".formatted(read, records));
      }
    }
    lags.into(measurement, "e2e_");
  }

  private void write(int rate, long records) {
    try (KafkaProducer<byte[], byte[]> to = producer(producer)) {
      to.partitionsFor(topic);
      OpenLoop schedule = new OpenLoop(rate);
      for (long sent = 0; sent < records; sent++) {
        to.send(
            new ProducerRecord<>(
                topic, ByteBuffer.allocate(SIZE).putLong(schedule.next()).array()));
      }
    }
  }

  /** The source is written until the fence. */
  private void switchOver(Measurement measurement) throws Exception {
    createLink();
    try (KafkaProducer<byte[], byte[]> old = producer(producer);
        KafkaProducer<byte[], byte[]> next = producer(target.at(producer));
        KafkaConsumer<byte[], byte[]> consumer = consumerOfTarget()) {
      writeEverywhere(old);
      awaitRecords(consumer, partitions.size());
      next.partitionsFor(topic);
      FutureTask<Void> writing = new FutureTask<>(() -> writeUntilInterrupted(old), null);
      new Thread(writing, "producer").start();
      Process command =
          new ProcessBuilder(target.command("link", "switch", "bench"))
              .redirectErrorStream(true)
              .start();
      try (BufferedReader output = command.inputReader()) {
        if (output.lines().noneMatch(line -> line.startsWith("Fencing"))) {
          throw new IllegalStateException("the switch did not fence the source");
        }
        long fenced = System.nanoTime();
        writeOnceWritable(next, partitions.getFirst(), command);
        measurement.put("first_write_s", (System.nanoTime() - fenced) / 1e9);
        command.waitFor();
        writeEverywhere(next);
        measurement.put("all_writable_s", (System.nanoTime() - fenced) / 1e9);
      } finally {
        writing.cancel(/* mayInterruptIfRunning= */ true);
        old.close(Duration.ZERO);
      }
    }
  }

  private void writeUntilInterrupted(KafkaProducer<byte[], byte[]> to) {
    OpenLoop schedule = new OpenLoop(1_000);
    for (int sent = 0; !Thread.currentThread().isInterrupted(); sent++) {
      to.send(record(partitions.get(sent % partitions.size())));
      schedule.next();
    }
  }

  private void writeOnceWritable(
      KafkaProducer<byte[], byte[]> to, TopicPartition partition, Process command)
      throws Exception {
    while (true) {
      try {
        to.send(record(partition)).get();
        return;
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof PolicyViolationException)
            || (!command.isAlive() && command.exitValue() != 0)) {
          throw e;
        }
        Thread.sleep(POLL_MS);
      }
    }
  }

  private void writeEverywhere(KafkaProducer<byte[], byte[]> to) throws Exception {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    partitions.forEach(partition -> sent.add(to.send(record(partition))));
    for (Future<RecordMetadata> one : sent) {
      one.get();
    }
  }

  private static ProducerRecord<byte[], byte[]> record(TopicPartition partition) {
    return new ProducerRecord<>(partition.topic(), partition.partition(), null, new byte[SIZE]);
  }

  private static KafkaProducer<byte[], byte[]> producer(Properties properties) {
    return new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer());
  }
}
