package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.Kill;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.akkainternal.SystemActors;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.RunningActors;
import dev.ritsem.testkit.FreePorts;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes under load, whose actors fail one after the other. */
@Timeout(900)
class FailedActorsTest {
  private static final int NODES = 3;
  private static final String TOPIC = "numbers";
  private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(15);
  private static final String CONTROLLER = "controller-host/controller";

  @TempDir Path data;

  private final List<ObservedNode> nodes = new ArrayList<>();
  private final FutureTask<Integer> load = new FutureTask<>(this::produce);
  private Map<String, Object> client = Map.of();
  private volatile boolean isOver;
  private int rounds;

  @BeforeEach
  void start() throws Exception {
    List<String> addresses =
        IntStream.range(0, NODES).mapToObj(node -> "127.0.0.1:" + FreePorts.next()).toList();
    String voters =
        IntStream.range(0, NODES)
            .mapToObj(id -> id + "@" + addresses.get(id))
            .collect(Collectors.joining(","));
    for (int id = 0; id < NODES; id++) {
      nodes.add(
          new ObservedNode(
              data.resolve("node-" + id),
              Map.of(
                  "node.id",
                  String.valueOf(id),
                  "ritsem.cluster.address",
                  addresses.get(id),
                  "controller.quorum.voters",
                  voters,
                  "min.insync.replicas",
                  "2",
                  "offsets.topic.num.partitions",
                  "3",
                  "transaction.state.log.num.partitions",
                  "3")));
    }
    client =
        Map.of(
            "bootstrap.servers",
            nodes.stream()
                .map(one -> one.node().bootstrapServers())
                .collect(Collectors.joining(",")));
    create(TOPIC);
    new Thread(load, "load").start();
    requireFullService();
  }

  @AfterEach
  void stop() {
    isOver = true;
    CompletableFuture.allOf(
            nodes.stream()
                .map(one -> one.node().kill().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  @Test
  @Tag("pre-merge")
  void theClusterSurvivesEachKindOfPolicy() throws Exception {
    failAndRecover(CONTROLLER + "/core", RunningActors::fail);
    failAndRecover(CONTROLLER + "/failure-detector", RunningActors::fail);
    failAndRecover("replicas/scrubber", RunningActors::fail);
    assertThat(nodes).as("nodes that were not restarted").allMatch(one -> one.runs() == 1);

    failAndRecover("replicas/directory-N/cleaner", RunningActors::fail);
    failAndRecover(CONTROLLER, FailedActorsTest::kill);

    assertThat(nodes.stream().mapToLong(one -> one.restarts().nodeCount()).sum()).isEqualTo(2);
    nodes.forEach(ObservedNode::awaitEndedRunsFreed);
    requireAllRecords();
  }

  /**
   * Ritsem's actors throw an exception. Akka supervises its own against that, so they are killed.
   */
  @Test
  @Tag("nightly")
  void theClusterSurvivesEachKindOfActor() throws Exception {
    ObservedNode first = nodes.get(0);
    first.send(
        first
            .request("/consumers/readers")
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString("{}")));
    Map<String, Consumer<ActorRef>> faults = new TreeMap<>();
    for (ActorRef actor : nodes.stream().flatMap(one -> one.actors().stream()).toList()) {
      String kind = RunningActors.kindOf(actor);
      if (matches("/system/ritsem.*", kind)
          || SystemActors.ESSENTIAL.stream().anyMatch(path -> matches(path, kind))) {
        faults.put(kind, FailedActorsTest::kill);
      } else if (RunningActors.isTyped(actor)) {
        faults.put(kind, RunningActors::fail);
      }
    }
    assertThat(faults).hasSizeGreaterThan(50);
    assertThat(SystemActors.ESSENTIAL)
        .allMatch(path -> faults.keySet().stream().anyMatch(kind -> matches(path, kind)));

    for (Map.Entry<String, Consumer<ActorRef>> fault : faults.entrySet()) {
      failAndRecover(fault.getKey(), fault.getValue());
    }

    requireAllRecords();
  }

  private static boolean matches(String path, String kind) {
    return ("/system/" + kind).matches(path.replace("*", "[^/]*"));
  }

  private static void kill(ActorRef actor) {
    actor.tell(Kill.getInstance(), ActorRef.noSender());
  }

  private void failAndRecover(String kind, Consumer<ActorRef> fault) throws Exception {
    ObservedNode victim = victimWith(kind);
    ActorRef actor = victim.actor(kind).orElseThrow();
    int runs = victim.runs();
    long ofActors = victim.restarts().actorCount();
    long ofNode = victim.restarts().nodeCount();
    long startNanos = System.nanoTime();

    fault.accept(actor);

    Patience.await(
        "the node reacts to a failure of " + kind,
        () -> victim.restarts().actorCount() > ofActors || victim.runs() > runs);
    requireFullService();
    assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
        .as("the time to recover from a failure of %s", kind)
        .isLessThan(RECOVERY_LIMIT);
    assertThat(victim.runs() - runs).isEqualTo(victim.restarts().nodeCount() - ofNode);
  }

  private ObservedNode victimWith(String kind) {
    Patience.await(
        "an actor " + kind, () -> nodes.stream().anyMatch(one -> one.actor(kind).isPresent()));
    return nodes.stream().filter(one -> one.actor(kind).isPresent()).findFirst().orElseThrow();
  }

  /** Uses the controller, every broker's replicas and both main coordinators. */
  private void requireFullService() throws Exception {
    String topic = "round-" + rounds++;
    create(topic);
    Map<String, Object> transactional = new HashMap<>(client);
    transactional.put("transactional.id", "rounds");
    try (Admin admin = Admin.create(client);
        KafkaProducer<Integer, Integer> producer = producer(transactional)) {
      producer.initTransactions();
      producer.beginTransaction();
      for (int partition = 0; partition < NODES; partition++) {
        producer.send(new ProducerRecord<>(topic, partition, 0, 0)).get();
      }
      producer.commitTransaction();
      admin
          .alterConsumerGroupOffsets(
              "rounds", Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(rounds)))
          .all()
          .get();
      Patience.await(
          "all replicas are in sync",
          () ->
              admin.describeTopics(List.of(TOPIC, topic)).allTopicNames().get().values().stream()
                  .flatMap(one -> one.partitions().stream())
                  .allMatch(partition -> partition.isr().size() == NODES));
      admin.deleteTopics(List.of(topic)).all().get();
    }
  }

  /** A new topic is refused while a broker is fenced, and an attempt may succeed unnoticed. */
  private void create(String topic) {
    try (Admin admin = Admin.create(client)) {
      Patience.await(
          "the topic " + topic,
          () ->
              admin
                  .createTopics(List.of(new NewTopic(topic, NODES, (short) NODES)))
                  .all()
                  .toCompletionStage()
                  .handle((done, fault) ->
                      fault == null || CompletionCause.of(fault) instanceof TopicExistsException)
                  .toCompletableFuture()
                  .get());
    }
  }

  private static KafkaProducer<Integer, Integer> producer(Map<String, Object> settings) {
    return new KafkaProducer<>(settings, new IntegerSerializer(), new IntegerSerializer());
  }

  /** Sends consecutive numbers to each partition, and returns how many were acknowledged. */
  private int produce() throws Exception {
    int number = 0;
    Map<String, Object> settings = new HashMap<>(client);
    settings.put("linger.ms", 20);
    try (KafkaProducer<Integer, Integer> producer = producer(settings)) {
      for (; !isOver; number++) {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int partition = 0; partition < NODES; partition++) {
          sent.add(producer.send(new ProducerRecord<>(TOPIC, partition, 0, number)));
        }
        for (Future<RecordMetadata> one : sent) {
          one.get();
        }
      }
    }
    return number;
  }

  private void requireAllRecords() throws Exception {
    isOver = true;
    int count = load.get();
    try (KafkaConsumer<Integer, Integer> consumer =
        new KafkaConsumer<>(client, new IntegerDeserializer(), new IntegerDeserializer())) {
      for (int number = 0; number < NODES; number++) {
        TopicPartition partition = new TopicPartition(TOPIC, number);
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
        long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
        List<Integer> values = new ArrayList<>();
        while (consumer.position(partition) < end) {
          consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
        }
        assertThat(values).isNotEmpty().isEqualTo(IntStream.range(0, count).boxed().toList());
      }
    }
  }
}
