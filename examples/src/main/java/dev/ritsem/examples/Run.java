package dev.ritsem.examples;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.japi.Pair;
import akka.stream.UniqueKillSwitch;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.DrainingControl;
import dev.ritsem.client.Producer;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.admin.NewLink;
import dev.ritsem.client.state.State;
import dev.ritsem.client.state.StateSettings;
import dev.ritsem.client.state.StatefulApplication;
import dev.ritsem.client.state.Topology;
import dev.ritsem.testkit.RitsemCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Shows one of the examples at work, on a node in this JVM: {@code examples/run NAME}. */
public final class Run {
  private static final Map<String, Example> EXAMPLES =
      new TreeMap<>(
          Map.of(
              "revenue",
              Run::revenue,
              "word-count",
              Run::wordCount,
              "sessions",
              Run::sessions,
              "file-tail",
              Run::fileTail,
              "exactly-once-copy",
              Run::exactlyOnceCopy,
              "job-queue",
              Run::jobQueue,
              "switch",
              Run::switchOver));

  private interface Example {
    void run(RitsemCluster cluster) throws Exception;
  }

  private Run() {}

  public static void main(String[] arguments) throws Exception {
    Example example = arguments.length == 1 ? EXAMPLES.get(arguments[0]) : null;
    if (example == null) {
      // The shopping cart has its own main class, because it needs more libraries.
      String names = String.join(", ", EXAMPLES.keySet()) + ", shopping-cart";
      System.err.println("examples/run NAME, with one of " + names);
      System.exit(2);
      return;
    }
    try (RitsemCluster cluster = RitsemCluster.start()) {
      example.run(cluster);
    }
  }

  private static void revenue(RitsemCluster cluster) throws Exception {
    List.of("customers", "orders", "revenue")
        .forEach(topic -> cluster.createTopic(topic, 2, 1, Map.of()));
    write(
        cluster,
        List.of(
            new ProducerRecord<>("customers", null, 0L, "c1", "{\"name\":\"Anna\"}"),
            new ProducerRecord<>("orders", null, 10_000L, "c1", "{\"cents\":250}"),
            new ProducerRecord<>("orders", null, 50_000L, "c1", "{\"cents\":100}"),
            new ProducerRecord<>("orders", null, 69_000L, "c1", "{\"cents\":900}")));
    StatefulApplication running = start(cluster, "revenue", Revenue::topology);
    System.out.println("No more orders arrive. Waiting about 8 s for the first minute to close...");
    System.out.println("closed: " + read(cluster, "revenue", 1).get(0).value());
    System.out.println(
        "open: " + get(running.state().windows(State.json("sums", Revenue.Sales.class), "c1")));
    get(running.shutdown());
  }

  private static void wordCount(RitsemCluster cluster) throws Exception {
    List<String> lines =
        List.of("It was the best of times,", "it was the worst of times,", "it was a long time");
    cluster.createTopic("lines", 1, 1, Map.of());
    cluster.createTopic("counts", 1, 1, Map.of("cleanup.policy", "compact"));
    StatefulApplication running = start(cluster, "word-count", WordCount::topology);
    write(cluster, lines.stream().map(line -> record("lines", line)).toList());
    Map<String, Long> counted = new TreeMap<>();
    read(cluster, "counts", (int) lines.stream().flatMap(WordCount::words).count())
        .forEach(count -> counted.put(count.key(), Long.valueOf(count.value())));
    get(running.shutdown());
    counted.entrySet().stream()
        .sorted(
            Map.Entry.<String, Long>comparingByValue()
                .reversed()
                .thenComparing(Map.Entry.comparingByKey()))
        .forEach(word -> System.out.println(word.getValue() + " " + word.getKey()));
  }

  private static void sessions(RitsemCluster cluster) throws Exception {
    cluster.createTopic("clicks", 1, 1, Map.of());
    cluster.createTopic("sessions", 1, 1, Map.of());
    StatefulApplication running = start(cluster, "sessions", Sessions::topology);
    // Anna clicks in these minutes; the pause before the last one ends her first session.
    write(
        cluster,
        IntStream.of(0, 20, 45, 90)
            .mapToObj(minute ->
                new ProducerRecord<>(
                    "clicks", 0, Duration.ofMinutes(minute).toMillis(), "anna", "a page"))
            .toList());
    ConsumerRecord<String, String> session = read(cluster, "sessions", 1).get(0);
    System.out.println(session.key() + ": " + session.value());
    get(running.shutdown());
  }

  private static void fileTail(RitsemCluster cluster) throws Exception {
    cluster.createTopic("log", 1, 1, Map.of());
    Path file = Files.createTempFile("file-tail-", ".log");
    try {
      Pair<UniqueKillSwitch, CompletionStage<Done>> running =
          get(new FileTail(cluster.system(), cluster.bootstrapServers(), file, "log").start());
      Files.writeString(file, "the first line\nthe second line\nno whole li");
      read(cluster, "log", 2)
          .forEach(line -> System.out.println("offset " + line.offset() + ": " + line.value()));
      running.first().shutdown();
      get(running.second());
    } finally {
      Files.delete(file);
    }
  }

  private static void exactlyOnceCopy(RitsemCluster cluster) throws Exception {
    int count = 3_000;
    cluster.createTopic("originals", 1, 1, Map.of());
    cluster.createTopic("copies", 1, 1, Map.of());
    ExactlyOnceCopy copy = new ExactlyOnceCopy("originals", "copies");
    ActorSystem<Void> mortal = ActorSystem.create(Behaviors.empty(), "mortal");
    copy.start(mortal, cluster.bootstrapServers(), "a");
    write(
        cluster,
        IntStream.range(0, count).mapToObj(n -> record("originals", "record " + n)).toList());
    read(cluster, "copies", 1);
    mortal.terminate();
    System.out.println("The copier was killed; another one goes on.");
    DrainingControl<Done> heir = copy.start(cluster.system(), cluster.bootstrapServers(), "a");
    Set<String> copies = new HashSet<>();
    read(cluster, "copies", count).forEach(record -> copies.add(record.value()));
    get(heir.drainAndShutdown(cluster.system().executionContext()));
    System.out.println(count + " copies of " + copies.size() + " records");
  }

  private static void jobQueue(RitsemCluster cluster) throws Exception {
    cluster.createTopic("jobs", 1, 1, Map.of("ritsem.delayed.delivery.enable", "true"));
    cluster.createTopic("jobs.delayed", 1, 1, Map.of());
    cluster.createTopic("dlq.jobs", 1, 1, Map.of("errors.deadletterqueue.group.enable", "true"));
    configureWorkers(cluster, "share.auto.offset.reset", "earliest");
    configureWorkers(cluster, "errors.deadletterqueue.topic.name", "dlq.jobs");
    configureWorkers(cluster, "errors.deadletterqueue.copy.record.enable", "true");
    Map<String, Integer> attempts = new ConcurrentHashMap<>();
    DrainingControl<Done> workers =
        new JobQueue(
                job -> {
                  int attempt = attempts.merge(job, 1, Integer::sum);
                  boolean fails = job.equals("hopeless") || (job.equals("flaky") && attempt == 1);
                  System.out.printf(
                      "%s, attempt %d: %s%n", job, attempt, fails ? "failed" : "done");
                  return fails
                      ? CompletableFuture.failedFuture(new IllegalStateException(job))
                      : CompletableFuture.completedFuture(Done.getInstance());
                },
                500)
            .start(cluster.system(), cluster.bootstrapServers());
    write(
        cluster,
        List.of("easy", "flaky", "hopeless").stream().map(job -> record("jobs", job)).toList());
    System.out.println("dead letter: " + read(cluster, "dlq.jobs", 1).get(0).value());
    get(workers.drainAndShutdown(cluster.system().executionContext()));
  }

  private static void configureWorkers(RitsemCluster cluster, String name, String value)
      throws Exception {
    get(
        cluster
            .admin()
            .incrementalAlterConfig(
                new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                List.of(
                    new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))));
  }

  static StatefulApplication start(
      RitsemCluster cluster, String id, java.util.function.Consumer<Topology> topology) {
    return StatefulApplication.start(
        StateSettings.create(id).withBootstrapServers(cluster.bootstrapServers()),
        topology,
        cluster.system());
  }

  private static void switchOver(RitsemCluster east) throws Exception {
    TopicPartition orders = new TopicPartition("orders", 0);
    east.createTopic("orders", 1, 1, Map.of());
    write(east, List.of(record("orders", "tea"), record("orders", "jam")));
    get(
        east.admin()
            .alterConsumerGroupOffsets("billing", Map.of(orders, new OffsetAndMetadata(1))));
    try (RitsemCluster west = RitsemCluster.start()) {
      get(west.admin().createLink(NewLink.from("east", east.bootstrapServers())));
      write(east, List.of(record("orders", "scones")));
      System.out.println("West copies east. Switching...");

      get(new Switch(west.admin(), "east").run());
      write(west, List.of(record("orders", "the first order at west")));
      System.out.println(
          "billing continues at offset "
              + get(west.admin().listConsumerGroupOffsets("billing")).get(orders).offset());

      get(east.admin().reverseLink(NewLink.from("west", west.bootstrapServers())));
      System.out.println("East is the standby now, and has:");
      read(east, "orders", 4)
          .forEach(order -> System.out.println("offset " + order.offset() + ": " + order.value()));
    }
  }

  private static ProducerRecord<String, String> record(String topic, String value) {
    return new ProducerRecord<>(topic, value);
  }

  static void write(RitsemCluster cluster, List<ProducerRecord<String, String>> records)
      throws Exception {
    get(
        Source.from(records)
            .runWith(
                Producer.sink(
                    cluster.producerSettings(new StringSerializer(), new StringSerializer())),
                cluster.system()));
  }

  /** Waits for the first records of a topic that are committed. */
  static List<ConsumerRecord<String, String>> read(RitsemCluster cluster, String topic, int count)
      throws Exception {
    return get(
        Consumer.plainSource(
                cluster
                    .consumerSettings(new StringDeserializer(), new StringDeserializer())
                    .withProperty("isolation.level", "read_committed"),
                Subscriptions.topics(topic))
            .take(count)
            .runWith(Sink.seq(), cluster.system()));
  }

  static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(2, TimeUnit.MINUTES);
  }
}
