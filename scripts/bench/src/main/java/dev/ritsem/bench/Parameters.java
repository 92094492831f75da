package dev.ritsem.bench;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.SslConfigs;

/** What a scenario was asked for, key=value over defaults; what is read is echoed in the result. */
final class Parameters {
  private final Map<String, String> given = new LinkedHashMap<>();
  private final Map<String, Object> used = new LinkedHashMap<>();

  Parameters(String[] arguments, int from) {
    for (int i = from; i < arguments.length; i++) {
      int equals = arguments[i].indexOf('=');
      if (equals <= 0) {
        throw new IllegalArgumentException("expected key=value, got " + arguments[i]);
      }
      given.put(arguments[i].substring(0, equals), arguments[i].substring(equals + 1));
    }
  }

  String text(String key, String otherwise) {
    String value = given.getOrDefault(key, otherwise);
    used.put(key, value);
    return value;
  }

  int number(String key, int otherwise) {
    int value = given.containsKey(key) ? Integer.parseInt(given.get(key)) : otherwise;
    used.put(key, value);
    return value;
  }

  Map<String, Object> used() {
    return used;
  }

  /** Number of replicas that scenarios create topics with: three, where there are so many nodes. */
  int replicationFactor() {
    return number("rf", Math.min(3, Integer.parseInt(environment("BENCH_NODES", "1"))));
  }

  /** A misspelt parameter would silently measure something else. */
  void refuseUnused() {
    for (String key : given.keySet()) {
      if (!used.containsKey(key)) {
        throw new IllegalArgumentException("this scenario has no parameter " + key);
      }
    }
  }

  static String environment(String key, String otherwise) {
    String value = System.getenv(key);
    return value == null || value.isEmpty() ? otherwise : value;
  }

  static String bootstrap() {
    return environment("BOOTSTRAP", "127.0.0.1:9092");
  }

  /** How producers and consumers connect: by TLS if there is a key store for it. */
  private static Properties client() {
    Properties properties = new Properties();
    String keys = environment("BENCH_TLS", "");
    if (keys.isEmpty()) {
      properties.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, bootstrap());
    } else {
      properties.put(
          CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, environment("BOOTSTRAP_TLS", ""));
      properties.put(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "SSL");
      properties.put(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, "PKCS12");
      properties.put(SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG, keys);
      properties.put(SslConfigs.SSL_TRUSTSTORE_PASSWORD_CONFIG, "changeit");
    }
    return properties;
  }

  /** Kafka's client defaults, and what the scenario states over them. */
  Properties producer() {
    Properties properties = client();
    String acks = text("acks", "all");
    properties.put(ProducerConfig.ACKS_CONFIG, acks);
    // The client refuses idempotence without acks=all, so it is on exactly where it can be.
    properties.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, Boolean.toString(acks.equals("all")));
    properties.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, text("compression", "none"));
    override(properties, ProducerConfig.BATCH_SIZE_CONFIG, "batch");
    override(properties, ProducerConfig.LINGER_MS_CONFIG, "linger");
    return properties;
  }

  /** Sets a client's property to the value of a parameter, if that is given. */
  void override(Properties client, String property, String parameter) {
    String value = text(parameter, "default");
    if (!value.equals("default")) {
      client.put(property, value);
    }
  }

  static Properties consumer() {
    Properties properties = client();
    properties.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "false");
    properties.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
    return properties;
  }
}
