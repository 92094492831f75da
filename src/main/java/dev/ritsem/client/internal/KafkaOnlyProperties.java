package dev.ritsem.client.internal;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The properties of Kafka's Java clients that this client does not have. Most only tune internals,
 * and are accepted without effect. The others are accepted with the values that describe what this
 * client does anyway.
 */
final class KafkaOnlyProperties {
  private static final Logger log = LoggerFactory.getLogger(KafkaOnlyProperties.class);

  private static final Map<String, Rule> RULES = new HashMap<>();

  /** The names that were logged; at most those in the rules. */
  private static final Set<String> LOGGED = ConcurrentHashMap.newKeySet();

  private record Rule(Predicate<String> isHarmless, String advice) {}

  static {
    accept(
        """
        auto.commit.interval.ms bootstrap.resolve.timeout.ms buffer.memory.allocation.strategy
        client.dns.lookup client.rack compression.gzip.level compression.lz4.level
        compression.zstd.level connections.max.idle.ms enable.metrics.push heartbeat.interval.ms
        internal.throw.on.fetch.stable.offset.unsupported key.deserializer key.serializer
        metadata.cluster.check.enable metadata.max.idle.ms metadata.recovery.rebootstrap.trigger.ms
        metadata.recovery.strategy metrics.num.samples metrics.recording.level
        metrics.sample.window.ms partitioner.adaptive.partitioning.enable
        partitioner.availability.timeout.ms partitioner.rack.aware retries session.timeout.ms
        share.acknowledgement.mode share.acquire.mode socket.connection.setup.timeout.max.ms
        value.deserializer value.serializer
        """);
    acceptOnly(
        "enable.auto.commit", "false", "commit with Consumer.committableSource and Committer.sink");
    acceptOnly("exclude.internal.topics", "true", "subscribe to internal topics by name");
    acceptOnly(
        "transaction.two.phase.commit.enable",
        "false",
        "use Kafka's producer for two-phase commits");
    acceptOnly("transactional.id", "", "pass the id to Transactional.sink");
    acceptOnly(
        "partition.assignment.strategy",
        "",
        "brokers assign the partitions; set group.remote.assignor");
    acceptOnly("partitioner.class", "", "use ProducerSettings.withPartitioner");
    acceptOnly("interceptor.classes", "", "add a stage to the stream instead");
    acceptOnly("config.providers", "", "resolve the values before you pass them");
    RULES.put(
        "metric.reporters",
        new Rule(
            value -> value.isEmpty() || value.endsWith(".JmxReporter"),
            "export the metrics with ClientMetrics.register"));
  }

  private KafkaOnlyProperties() {}

  private static void accept(String names) {
    Arrays.stream(names.strip().split("\\s+"))
        .forEach(name -> RULES.put(name, new Rule(value -> true, "")));
  }

  private static void acceptOnly(String name, String value, String advice) {
    RULES.put(name, new Rule(value::equalsIgnoreCase, advice));
  }

  /**
   * Whether a property that the client does not declare can be left out.
   *
   * @throws SettingsException if Kafka has the property, and this value would have an effect there
   */
  static boolean isHarmless(String name, Settings.Given value) {
    Rule rule = RULES.get(name);
    if (rule == null) {
      return false;
    }
    if (!rule.isHarmless().test(value.text().strip())) {
      throw new SettingsException(
          "%s=%s is not supported: %s (%s)"
              .formatted(name, value.text(), rule.advice(), value.source()));
    }
    if (LOGGED.add(name)) {
      log.info("The client property {} has no effect", name);
    }
    return true;
  }
}
