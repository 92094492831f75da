package dev.ritsem.multijvm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.security.TestCertificate;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.RunningNode;
import dev.ritsem.testing.Background;
import dev.ritsem.testkit.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A running cluster changes from PLAINTEXT to TLS, for clients and between nodes, by the steps of
 * docs/guides/secure/inter-node-tls.md, while clients write.
 */
@Tag("nightly")
@Timeout(600)
class SecuringRunningClusterIT {
  private static final int NODES = 3;
  private static final long LIMIT_S = 120;

  /** How many records wait for acknowledgement at most. */
  private static final int IN_FLIGHT_MAX = 20;

  @TempDir private Path directory;
  private final List<RitsemNode> nodes = new ArrayList<>();
  private final List<Integer> ports = new ArrayList<>();
  private TestCertificate certificate;

  @BeforeEach
  void prepare() throws Exception {
    certificate = TestCertificate.make(directory, "CN=broker", "ip:127.0.0.1");
    for (int i = 0; i < 3 * NODES; i++) {
      ports.add(FreePorts.next());
    }
  }

  @Test
  void aClusterChangesToTlsWithoutDowntime() throws Exception {
    Map<String, String> plaintext = Map.of("listeners", "PLAINTEXT://127.0.0.1:%1$d");
    Map<String, String> prepared = new HashMap<>(keys());
    prepared.put("listeners", "PLAINTEXT://127.0.0.1:%1$d,SSL://127.0.0.1:%2$d");
    prepared.put("inter.broker.listener.name", "PLAINTEXT");
    prepared.put("ritsem.inter.broker.accepted.listeners", "SSL");
    Map<String, String> changed = new HashMap<>(prepared);
    changed.put("inter.broker.listener.name", "SSL");
    changed.put("ritsem.inter.broker.accepted.listeners", "PLAINTEXT");
    Map<String, String> secured = new HashMap<>(keys());
    secured.put("listeners", "SSL://127.0.0.1:%2$d");

    List<CompletableFuture<RitsemNode>> starting = new ArrayList<>();
    for (int id = 1; id <= NODES; id++) {
      starting.add(start(id, plaintext));
    }
    for (CompletableFuture<RitsemNode> node : starting) {
      nodes.add(node.get(LIMIT_S, TimeUnit.SECONDS));
    }
    try {
      Map<String, Object> before = Map.of("bootstrap.servers", servers(0));
      Map<String, Object> after = new HashMap<>(Map.of("bootstrap.servers", servers(1)));
      after.put("security.protocol", "SSL");
      keys().forEach(after::put);
      try (Admin admin = Admin.create(before)) {
        admin
            .createTopics(
                List.of(
                    new NewTopic("kept", 3, (short) 3).configs(Map.of("min.insync.replicas", "2"))))
            .all()
            .get(LIMIT_S, TimeUnit.SECONDS);
      }
      int written = writeDuring(before, () -> restartAll(prepared));
      written +=
          writeDuring(
              after,
              () -> {
                restartAll(changed);
                restartAll(secured);
              });

      assertThat(count(after)).isEqualTo(written);
    } finally {
      for (RitsemNode node : nodes) {
        node.stop().toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
      }
    }
  }

  private interface Step {
    void run() throws Exception;
  }

  /** Writes until the step has ended; every record must be acknowledged. */
  private int writeDuring(Map<String, Object> client, Step step) throws Exception {
    AtomicBoolean done = new AtomicBoolean();
    CompletableFuture<Integer> writer =
        Background.supply(() -> {
          try {
            return write(client, done);
          } catch (Exception e) {
            throw new IllegalStateException("a record was not acknowledged", e);
          }
        });
    try {
      step.run();
    } finally {
      done.set(true);
    }
    return writer.get(LIMIT_S, TimeUnit.SECONDS);
  }

  private static int write(Map<String, Object> client, AtomicBoolean done) throws Exception {
    int written = 0;
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
      while (!done.get()) {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int i = 0; i < IN_FLIGHT_MAX; i++) {
          sent.add(producer.send(new ProducerRecord<>("kept", "key " + i, "value")));
        }
        for (Future<RecordMetadata> one : sent) {
          one.get(LIMIT_S, TimeUnit.SECONDS);
          written++;
        }
      }
    }
    return written;
  }

  private static long count(Map<String, Object> client) {
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
      List<TopicPartition> partitions =
          IntStream.range(0, 3).mapToObj(number -> new TopicPartition("kept", number)).toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      long end = consumer.endOffsets(partitions).values().stream().mapToLong(Long::longValue).sum();
      long count = 0;
      while (count < end) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
          assertThat(record.value()).isEqualTo("value");
          count++;
        }
      }
      return count;
    }
  }

  private void restartAll(Map<String, String> settings) throws Exception {
    for (int id = 1; id <= NODES; id++) {
      nodes.get(id - 1).stop().toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
      nodes.set(id - 1, start(id, settings).get(LIMIT_S, TimeUnit.SECONDS));
    }
  }

  private CompletableFuture<RitsemNode> start(int id, Map<String, String> given) {
    Map<String, String> settings = new HashMap<>(given);
    settings.computeIfPresent(
        "listeners", (name, value) -> value.formatted(port(id, 0), port(id, 1)));
    settings.put("node.id", "" + id);
    settings.put("log.dirs", directory.resolve("data-" + id).toString());
    settings.put(
        "controller.quorum.voters",
        IntStream.rangeClosed(1, NODES)
            .mapToObj(voter -> voter + "@127.0.0.1:" + port(voter, 2))
            .collect(Collectors.joining(",")));
    return RunningNode.start(NodeSettings.of(settings)).toCompletableFuture();
  }

  private Map<String, String> keys() throws Exception {
    return Map.of(
        "ssl.keystore.type",
        "PEM",
        "ssl.keystore.location",
        certificate.pemFile().toString(),
        "ssl.truststore.type",
        "PEM",
        "ssl.truststore.certificates",
        certificate.certificateText());
  }

  private String servers(int listener) {
    return IntStream.rangeClosed(1, NODES)
        .mapToObj(id -> "127.0.0.1:" + port(id, listener))
        .collect(Collectors.joining(","));
  }

  private int port(int id, int use) {
    return ports.get((id - 1) * 3 + use);
  }
}
