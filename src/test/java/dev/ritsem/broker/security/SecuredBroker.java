package dev.ritsem.broker.security;

import dev.ritsem.testkit.StartedNode;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jose4j.lang.JoseException;

/** A node with several listeners, each for another kind of client. */
public final class SecuredBroker {
  /** The password of every user. */
  public static final String PASSWORD = "alice's secret";

  /** From which the node makes the passwords of delegation tokens. */
  static final String TOKEN_SECRET = "the secret of all nodes";

  private static final long LIMIT_S = 120;
  private static final Duration POLL = Duration.ofMillis(100);

  private final StartedNode node;
  private final TokenIssuer tokens;

  private SecuredBroker(StartedNode node, TokenIssuer tokens) {
    this.node = node;
    this.tokens = tokens;
  }

  /**
   * Starts one with listeners OPEN, CLEAR (SASL_PLAINTEXT) and CLOSED (SASL_SSL), where alice has a
   * password for every mechanism.
   */
  public static SecuredBroker withUsers(Path parent, TestCertificate certificate) throws Exception {
    Map<String, String> settings = new HashMap<>();
    settings.put(
        "listener.security.protocol.map", "OPEN:PLAINTEXT,CLEAR:SASL_PLAINTEXT,CLOSED:SASL_SSL");
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", certificate.pemFile().toString());
    settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER");
    for (String listener : List.of("clear", "closed")) {
      settings.put(
          "listener.name." + listener + ".plain.sasl.jaas.config",
          "org.apache.kafka.common.security.plain.PlainLoginModule required user_alice=\"%s\";"
              .formatted(PASSWORD));
    }
    settings.put("delegation.token.secret.key", TOKEN_SECRET);
    SecuredBroker broker = start(parent, settings, "OPEN", "CLEAR", "CLOSED");
    try (Admin admin = Admin.create(broker.client("OPEN"))) {
      for (ScramMechanism mechanism :
          List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
        admin
            .alterUserScramCredentials(
                List.of(
                    new UserScramCredentialUpsertion(
                        "alice", new ScramCredentialInfo(mechanism, 4_096), PASSWORD)))
            .all()
            .get();
      }
    }
    return broker;
  }

  /**
   * Starts one.
   *
   * @param parent where its data are put
   * @param listeners names, on free ports of the loopback interface
   */
  public static SecuredBroker start(Path parent, Map<String, String> settings, String... listeners)
      throws Exception {
    TokenIssuer tokens = new TokenIssuer(parent);
    Map<String, String> all = new HashMap<>(settings);
    all.putAll(tokens.nodeSettings());
    all.put("log.dirs", Files.createTempDirectory(parent, "data").toString());
    all.put(
        "listeners",
        Stream.of(listeners).map(name -> name + "://127.0.0.1:0").collect(Collectors.joining(",")));
    return new SecuredBroker(StartedNode.with(all), tokens);
  }

  /** A signed token that the node accepts for OAUTHBEARER. */
  public String token(String user) throws JoseException {
    return tokens.sign(TokenIssuer.claims(user));
  }

  /** Signs tokens that the node accepts. */
  TokenIssuer tokens() {
    return tokens;
  }

  /** A value of the listener's connections, over all event loops. */
  double ofConnections(String listener, String metric) throws Exception {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    AutoCloseable shown = node.node().showMetricsIn(registry);
    double sum =
        registry
            .find("kafka.server.socket-server-metrics." + metric)
            .tag("listener", listener)
            .functionCounters()
            .stream()
            .mapToDouble(FunctionCounter::count)
            .sum();
    shown.close();
    return sum;
  }

  public int port(String listener) {
    return node.port(listener);
  }

  /** What a client at a listener needs besides what the listener demands. */
  Map<String, Object> client(String listener) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", "127.0.0.1:" + port(listener));
    settings.put("auto.offset.reset", "earliest");
    return settings;
  }

  void write(Map<String, Object> settings, String topic, List<String> values) throws Exception {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (String value : values) {
        var _ = producer.send(new ProducerRecord<>(topic, 0, null, value));
      }
      producer.flush();
    }
  }

  List<String> read(Map<String, Object> settings, String topic, int count) {
    Map<String, Object> grouped = new HashMap<>(settings);
    grouped.put("group.id", "readers-of-" + topic);
    // Closing the consumer waits for its last fetch.
    grouped.put("fetch.max.wait.ms", 50);
    List<String> values = new ArrayList<>();
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_S);
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(grouped, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (values.size() < count && System.nanoTime() < end) {
        for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
          values.add(record.value());
        }
      }
    }
    return values;
  }

  public void stop() {
    node.close();
  }
}
