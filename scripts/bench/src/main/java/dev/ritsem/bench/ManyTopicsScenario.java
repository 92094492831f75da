package dev.ritsem.bench;

import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Many topics, by default of one partition: their creation, what they cost while nothing happens,
 * how long the command-line tools and readers of metrics take, restarts, and their deletion. Each
 * of these is a measure of its own, and creates the topics if they are missing.
 */
final class ManyTopicsScenario {
  /** Apache Kafka refuses requests with more metadata records. */
  private static final int RECORDS_PER_REQUEST = 10_000;

  private static final int TOPICS_PER_REQUEST_MAX = 1_000;

  private static final int TOOL_LIMIT_S = 120;

  private static final double CREATION_LIMIT_S = 600;

  /** Repetitions of a scrape: the first ones run code that is not compiled. */
  private static final int SCRAPES = 8;

  private static final String PREFIX = "bench-many";

  /** The group that has read all topics; the others have read a few. */
  private static final String GROUP = "bench-all";

  private static final int TOPICS_PER_GROUP = 10;

  private final int topics;

  /** Of each topic. */
  private final int partitions;

  /** How many partitions get a record before and after a restart. */
  private final int used;

  private final int groups;
  private final Measurement measurement;

  private ManyTopicsScenario(
      int topics, int partitions, int used, int groups, Measurement measurement) {
    this.topics = topics;
    this.partitions = partitions;
    this.used = used;
    this.groups = groups;
    this.measurement = measurement;
  }

  static void run(Parameters parameters, Measurement measurement) throws Exception {
    String measure = parameters.text("measure", "create");
    int settle = parameters.number("settle_s", 10);
    int idle = parameters.number("idle_s", 20);
    int runs = parameters.number("runs", 3);
    ManyTopicsScenario scenario =
        new ManyTopicsScenario(
            parameters.number("topics", 10_000),
            parameters.number("partitions", 1),
            parameters.number("used", 0),
            parameters.number("groups", 1_000),
            measurement);
    parameters.refuseUnused();
    String last = name(scenario.topics - 1);
    if (measure.equals("create")) {
      scenario.remove();
      MeasuredProcess.resources(measurement, "before_");
      scenario.create();
      scenario.commit();
      return;
    }
    if (!scenario.exists(last)) {
      scenario.create();
      scenario.commit();
    }
    switch (measure) {
      case "idle" -> scenario.idle("created_", settle, idle);
      case "kafka-tools" -> scenario.kafkaTools(runs);
      case "ritsem-tools" -> scenario.ritsemTools(runs);
      case "http" -> scenario.scrapes(last);
      case "stop" -> {
        scenario.use();
        StartupScenario.restart("clean_", "stop", last, 1, measurement);
        scenario.use();
        scenario.idle("restarted_", settle, idle);
      }
      case "kill" -> StartupScenario.restart("killed_", "kill", last, 1, measurement);
      case "delete" -> scenario.delete(settle);
      default -> throw new IllegalArgumentException("there is no measure " + measure);
    }
  }

  private boolean exists(String topic) {
    WireClient.Metadata metadata = WireClient.anyMetadata(topic);
    return metadata != null && metadata.isComplete(partitions, 1);
  }

  /** Writes a record to some partitions. */
  private void use() throws InterruptedException {
    for (int i = 0; i < used / partitions; i++) {
      Writability.await(name(i), partitions, System.nanoTime(), CREATION_LIMIT_S);
    }
  }

  private int topicsPerRequest() {
    return Math.min(TOPICS_PER_REQUEST_MAX, RECORDS_PER_REQUEST / (partitions + 1));
  }

  private static String name(int index) {
    return "%s-%05d".formatted(PREFIX, index);
  }

  /**
   * Until the last topic takes a record: Apache Kafka responds before it has made the logs, which
   * is most of the work.
   */
  private void create() throws Exception {
    double cpu = MeasuredProcess.cpuSeconds();
    long start;
    try (Admin admin = Topics.admin()) {
      admin.describeCluster().nodes().get(30, TimeUnit.SECONDS);
      start = System.nanoTime();
      for (int i = 0; i < topics; i += topicsPerRequest()) {
        List<NewTopic> some = new ArrayList<>();
        for (int j = i; j < Math.min(topics, i + topicsPerRequest()); j++) {
          some.add(new NewTopic(name(j), partitions, (short) 1));
        }
        admin.createTopics(some).all().get(120, TimeUnit.SECONDS);
      }
    }
    measurement.put("create_s", (System.nanoTime() - start) / 1e9);
    measurement.put("create_response_cpu_s", MeasuredProcess.cpuSeconds() - cpu);
    Writability writable = Writability.await(name(topics - 1), 1, start, CREATION_LIMIT_S);
    measurement.put("create_all_writable_s", writable.allS());
    measurement.put("create_cpu_s", MeasuredProcess.cpuSeconds() - cpu);
  }

  /** The files go a moment later, which is part of the work. */
  private void delete(int settle) throws Exception {
    double cpu = MeasuredProcess.cpuSeconds();
    remove();
    Thread.sleep(settle * 1000L);
    measurement.put("delete_cpu_s", MeasuredProcess.cpuSeconds() - cpu);
  }

  private void remove() throws Exception {
    try (Admin admin = Topics.admin()) {
      for (int i = 0; i < topics; i += topicsPerRequest()) {
        List<String> some = new ArrayList<>();
        for (int j = i; j < Math.min(topics, i + topicsPerRequest()); j++) {
          some.add(name(j));
        }
        for (KafkaFuture<Void> deletion : admin.deleteTopics(some).topicNameValues().values()) {
          awaitDeletion(deletion);
        }
      }
    }
  }

  /** The topic may be missing. */
  private static void awaitDeletion(KafkaFuture<Void> deletion) throws Exception {
    try {
      deletion.get(120, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
        throw e;
      }
    }
  }

  /** What the topics cost while nothing happens. */
  private void idle(String prefix, int settle, int idle) throws Exception {
    Thread.sleep(settle * 1000L);
    double before = MeasuredProcess.cpuSeconds();
    Thread.sleep(idle * 1000L);
    measurement.put(prefix + "idle_cpu_cores", (MeasuredProcess.cpuSeconds() - before) / idle);
    MeasuredProcess.resources(measurement, prefix);
  }

  /** Gives the tools for groups something to show. */
  private void commit() throws Exception {
    try (Admin admin = Topics.admin()) {
      List<KafkaFuture<Void>> commits = new ArrayList<>();
      commits.add(commit(admin, GROUP, 0, topics));
      for (int i = 1; i < groups; i++) {
        commits.add(
            commit(admin, "bench-group-%04d".formatted(i), i * TOPICS_PER_GROUP, TOPICS_PER_GROUP));
      }
      for (KafkaFuture<Void> commit : commits) {
        commit.get(60, TimeUnit.SECONDS);
      }
    }
  }

  private KafkaFuture<Void> commit(Admin admin, String group, int first, int count) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new LinkedHashMap<>();
    for (int i = first; i < first + count; i++) {
      offsets.put(new TopicPartition(name(i % topics), 0), new OffsetAndMetadata(0));
    }
    return admin.alterConsumerGroupOffsets(group, offsets).all();
  }

  private void kafkaTools(int runs) throws Exception {
    String kafka = "org.apache.kafka.tools.";
    tool(runs, "topics_list", java(kafka + "TopicCommand"), "--list");
    tool(runs, "topics_describe", java(kafka + "TopicCommand"), "--describe");
    tool(
        runs,
        "configs_describe",
        java("kafka.admin.ConfigCommand"),
        "--describe",
        "--entity-type",
        "topics");
    tool(
        runs,
        "groups_describe",
        java(kafka + "consumer.group.ConsumerGroupCommand"),
        "--describe",
        "--all-groups");
  }

  /** They work with both brokers. */
  private void ritsemTools(int runs) throws Exception {
    List<String> launcher = List.of(Parameters.environment("BENCH_LAUNCHER", "scripts/ritsem"));
    tool(runs, "ritsem_topics", launcher, "topics", "--list");
    tool(runs, "ritsem_topics_describe", launcher, "topics", "--describe");
    tool(runs, "ritsem_groups", launcher, "groups", "--describe", "--all-groups");
    tool(runs, "ritsem_health", launcher, "health");
    tool(runs, "ritsem_top", launcher, "top", "--count", "1");
    tool(runs, "ritsem_why", launcher, "health", GROUP);
    tool(runs, "ritsem_find", launcher, "find", name(7));
  }

  private static List<String> java(String main) {
    return List.of(
        ProcessHandle.current().info().command().orElse("java"),
        "-Xmx512m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-cp",
        Parameters.environment("KAFKA_TOOLS", ""),
        main);
  }

  /**
   * The median time of a whole run with the start of its JVM, and the processor time of the tool
   * and of the broker.
   */
  private void tool(int runs, String name, List<String> command, String... arguments)
      throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(command);
    all.addAll(Arrays.asList(arguments));
    all.addAll(List.of("--bootstrap-server", Parameters.bootstrap()));
    double[] seconds = new double[runs];
    double broker = MeasuredProcess.cpuSeconds();
    double own = MeasuredProcess.endedChildrenCpuSeconds();
    for (int i = 0; i < runs; i++) {
      seconds[i] = run(all);
    }
    Arrays.sort(seconds);
    measurement.put(name + "_s", seconds[runs / 2]);
    measurement.put(name + "_cpu_s", (MeasuredProcess.endedChildrenCpuSeconds() - own) / runs);
    measurement.put(name + "_broker_cpu_s", (MeasuredProcess.cpuSeconds() - broker) / runs);
  }

  static double run(List<String> command) throws IOException, InterruptedException {
    File errors = File.createTempFile("bench-tool", ".log");
    long start = System.nanoTime();
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(errors)
            .start();
    if (!process.waitFor(TOOL_LIMIT_S, TimeUnit.SECONDS) || process.exitValue() != 0) {
      process.destroyForcibly();
      throw new IOException(String.join(" ", command) + " failed, see " + errors);
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    errors.delete();
    return seconds;
  }

  /** Pages of the broker's HTTP server, if it has one, right after a start and later. */
  private void scrapes(String last) throws Exception {
    String server = Parameters.environment("BROKER_HTTP", "").split(",")[0];
    if (!server.isEmpty()) {
      StartupScenario.restart("http_", "stop", last, 1, measurement);
      scrape("console_topics", server + "/api/topics");
      scrape("console_groups", server + "/api/groups");
      scrape("console_health", server + "/api/health");
      scrape("console_partitions", server + "/api/partitions/");
      scrape("console_clients", server + "/api/clients");
      scrape("console_changes", server + "/api/changes");
      scrape("metrics", server + "/metrics");
      scrape("metrics_cluster", server + "/metrics/cluster");
    }
  }

  private void scrape(String name, String url) throws IOException {
    double least = Double.MAX_VALUE;
    double cpu = MeasuredProcess.cpuSeconds();
    for (int i = 0; i < SCRAPES; i++) {
      long start = System.nanoTime();
      HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
      int bytes;
      try (var in = connection.getInputStream()) {
        bytes = in.readAllBytes().length;
      }
      double seconds = (System.nanoTime() - start) / 1e9;
      if (i == 0) {
        measurement.put(name + "_first_s", seconds);
        measurement.put(name + "_mb", bytes / 1e6);
      }
      least = Math.min(least, seconds);
    }
    measurement.put(name + "_s", least);
    measurement.put(name + "_cpu_s", (MeasuredProcess.cpuSeconds() - cpu) / SCRAPES);
  }
}
