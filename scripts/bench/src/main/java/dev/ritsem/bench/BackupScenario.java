package dev.ritsem.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The speed of a backup and a restore with a directory, and the delay of commits by a backup. */
final class BackupScenario {
  private static final int SIZE = 1_000;
  private static final int INTERVAL_MS = 200;

  private final Properties producer;
  private final Path store =
      Path.of(Parameters.environment("BENCH_STATE", "target/bench"), "backup");
  private final String topic = Topics.fresh("backup");

  private BackupScenario(Properties producer) {
    this.producer = producer;
  }

  static void run(Parameters parameters, Measurement measurement) throws Exception {
    String measure = parameters.text("measure", "speed");
    int partitions = parameters.number("partitions", 6);
    int replicas = parameters.replicationFactor();
    int megabytes = parameters.number("mb", 3_000);
    int seconds = parameters.number("duration", 30);
    BackupScenario scenario = new BackupScenario(parameters.producer());
    parameters.refuseUnused();

    Topics.create(scenario.topic, partitions, replicas);
    Files.createDirectories(scenario.store);
    try {
      switch (measure) {
        case "speed" -> scenario.speed(megabytes, partitions, measurement);
        case "commits" -> scenario.commits(seconds, measurement);
        default -> throw new IllegalArgumentException("measure is speed or commits");
      }
    } finally {
      Topics.delete(scenario.topic);
      ManyTopicsScenario.run(List.of("rm", "-r", scenario.store.toString()));
    }
  }

  private interface Step {
    void run() throws Exception;
  }

  /** No step pays for the writes before it. */
  private static double rate(double megabytes, Step step) throws Exception {
    ManyTopicsScenario.run(List.of("sync"));
    long start = System.nanoTime();
    step.run();
    return megabytes * 1e9 / (System.nanoTime() - start);
  }

  /** The clients have a warm-up, and the commands have none. */
  private void speed(int megabytes, int partitions, Measurement measurement) throws Exception {
    int half = megabytes / 2;
    Topics.fill(producer, topic, SIZE, half);
    measurement.put(
        "producer_mb_per_s", rate(half, () -> Topics.fill(producer, topic, SIZE, half)));
    long records = 2 * (half * 1_000_000L / SIZE);
    consume(partitions, records);
    measurement.put("consumer_mb_per_s", rate(2 * half, () -> consume(partitions, records)));
    measurement.put("backup_mb_per_s", rate(2 * half, () -> end(startBackup())));
    try (LinkTarget target = new LinkTarget()) {
      measurement.put(
          "restore_mb_per_s",
          rate(
              2 * half,
              () -> target.run("restore", "--from", store.toString(), "--topic", topic, "--yes")));
    }
    measurement.put(
        "times_consumer",
        measurement.get("backup_mb_per_s") / measurement.get("consumer_mb_per_s"));
    measurement.put(
        "times_producer",
        measurement.get("restore_mb_per_s") / measurement.get("producer_mb_per_s"));
  }

  private void consume(int partitions, long records) {
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Parameters.consumer(), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(
          IntStream.range(0, partitions).mapToObj(one -> new TopicPartition(topic, one)).toList());
      consumer.seekToBeginning(consumer.assignment());
      for (long read = 0; read < records; ) {
        int count = consumer.poll(Duration.ofMinutes(1)).count();
        if (count == 0) {
          throw new IllegalStateException(
              "the topic has only %s of %s records".formatted(read, records));
        }
        read += count;
      }
    }
  }

  /** Returns after the first point. */
  private Process startBackup() throws IOException {
    Process backup =
        new ProcessBuilder(
                Parameters.environment("BENCH_LAUNCHER", "scripts/ritsem"),
                "backup",
                "run",
                "--bootstrap-server",
                Parameters.bootstrap(),
                "--to",
                store.toString(),
                "--interval",
                INTERVAL_MS + "ms")
            .redirectErrorStream(true)
            .start();
    BufferedReader output = backup.inputReader();
    if (output.lines().noneMatch(line -> line.contains("complete restore point"))) {
      throw new IllegalStateException("the backup has ended");
    }
    Thread.ofPlatform()
        .daemon()
        .start(new FutureTask<>(() -> output.transferTo(Writer.nullWriter())));
    return backup;
  }

  private static void end(Process backup) throws InterruptedException {
    backup.destroy();
    backup.waitFor();
  }

  /**
   * A producer commits without a pause, so each point meets a commit. The slowest one in each
   * interval is an upper bound of that delay.
   */
  private void commits(int seconds, Measurement measurement) throws Exception {
    Properties transactional = new Properties();
    transactional.putAll(producer);
    transactional.putAll(
        Map.of(
            "transactional.id",
            topic,
            "acks",
            "all",
            "enable.idempotence",
            "true",
            "linger.ms",
            "0"));
    try (KafkaProducer<byte[], byte[]> to =
        new KafkaProducer<>(transactional, new ByteArraySerializer(), new ByteArraySerializer())) {
      to.initTransactions();
      var _ = slowestCommits(to, seconds / 2);
      slowestCommits(to, seconds / 2).into(measurement, "alone_");
      Process backup = startBackup();
      try {
        var _ = slowestCommits(to, seconds / 2);
        slowestCommits(to, seconds).into(measurement, "held_");
      } finally {
        end(backup);
      }
    }
  }

  private LatencyHistogram slowestCommits(KafkaProducer<byte[], byte[]> to, int seconds)
      throws Exception {
    LatencyHistogram slowest = new LatencyHistogram();
    for (int interval = 0; interval < seconds * 1_000 / INTERVAL_MS; interval++) {
      long end = System.nanoTime() + INTERVAL_MS * 1_000_000L;
      long longest = 0;
      while (System.nanoTime() < end) {
        to.beginTransaction();
        to.send(new ProducerRecord<>(topic, new byte[SIZE])).get();
        long start = System.nanoTime();
        to.commitTransaction();
        longest = Math.max(longest, System.nanoTime() - start);
      }
      slowest.add(longest / 1000);
    }
    return slowest;
  }
}
