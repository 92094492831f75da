package dev.ritsem.base.config;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Broker keys of Kafka 4.4 and earlier versions that Ritsem does not declare. Most are ignored.
 * Those that decide the cluster of a node, or request protection that does not exist, are refused:
 * the node would otherwise start without what its file requests.
 */
public final class KafkaOnlyKeys {
  /** What happens to a key and its value. */
  enum Effect {
    /** The node does not start. */
    REFUSED,
    /** The node starts and does without it. */
    IGNORED,
    /** The value requests what the node does in any case. */
    SATISFIED
  }

  record Handling(Effect effect, String reason) {}

  /**
   * @param harmless whether the node can do without the value, given the other keys
   */
  private record Rule(Handling handling, BiPredicate<String, Set<String>> harmless) {}

  private static final Handling SATISFIED = new Handling(Effect.SATISFIED, "");

  /** Plugins that the settings loader has asked for values. */
  private static final String PROVIDERS = "config.providers";

  /** Beginnings of keys that only plugins read. */
  private static final List<String> OF_PLUGINS =
      List.of(PROVIDERS + ".", "rsm.config.", "rlmm.config.");

  private static final Handling OF_LISTENER =
      new Handling(Effect.REFUSED, "this setting cannot be configured per listener");

  private static final Set<String> CLUSTER_KEYS =
      Set.of("controller.quorum.voters", "controller.quorum.bootstrap.servers", "process.roles");

  private static final Map<String, Rule> RULES = new LinkedHashMap<>();

  static {
    ignore(
        "membership and failure detection are configured by ritsem.cluster.profile",
        """
        broker.heartbeat.interval.ms broker.session.timeout.ms controller.socket.timeout.ms
        controller.quorum.append.linger.ms controller.quorum.election.backoff.max.ms
        controller.quorum.election.timeout.ms controller.quorum.fetch.max.bytes
        controller.quorum.fetch.snapshot.max.bytes controller.quorum.fetch.timeout.ms
        controller.quorum.request.timeout.ms controller.quorum.retry.backoff.ms
        initial.broker.registration.timeout.ms server.max.startup.time.ms
        socket.connection.setup.timeout.max.ms socket.connection.setup.timeout.ms
        """);
    ignore(
        "requests run on event loops (num.network.threads), and there is no request purgatory",
        """
        num.io.threads queued.max.requests delete.records.purgatory.purge.interval.requests
        fetch.purgatory.purge.interval.requests producer.purgatory.purge.interval.requests
        """);
    ignore(
        "cluster metadata is stored in a separate journal",
        """
        controller.performance.always.log.threshold.ms controller.performance.sample.period.ms
        internal.metadata.delete.delay.millis internal.metadata.log.segment.bytes
        internal.metadata.max.batch.size.in.bytes metadata.log.max.record.bytes.between.snapshots
        metadata.log.max.snapshot.interval.ms metadata.log.segment.bytes metadata.log.segment.ms
        metadata.max.idle.interval.ms metadata.max.retention.bytes metadata.max.retention.ms
        """);
    ignore(
        "metrics are exposed through JMX and Micrometer",
        """
        auto.include.jmx.reporter kafka.metrics.polling.interval.secs kafka.metrics.reporters
        metrics.num.samples metrics.recording.level metrics.sample.window.ms
        """);
    ignore(
        "the share coordinator is built into each broker and prunes old records by size",
        """
        group.share.initialize.retry.interval.ms group.share.persister.class.name
        share.coordinator.cached.buffer.max.bytes
        share.coordinator.cold.partition.snapshot.interval.ms
        share.coordinator.state.topic.compression.codec
        share.fetch.purgatory.purge.interval.requests
        """);
    ignore(
        "coordinators compute assignments inline and have no dedicated threads or buffers",
        """
        group.consumer.assignor.offload.enable group.coordinator.background.threads
        group.coordinator.cached.buffer.max.bytes group.share.assignor.offload.enable
        group.streams.assignor.offload.enable
        """);
    ignore(
        "replicas move between log directories one at a time, throttled by"
            + " replica.alter.log.dirs.io.max.bytes.per.second",
        """
        alter.log.dirs.replication.quota.window.num num.replica.alter.log.dirs.threads
        alter.log.dirs.replication.quota.window.size.seconds
        """);

    ignore("streams groups have only one assignor", "group.streams.assignors");
    ignore(
        "nodes authenticate each other with certificates if the controller listener uses TLS",
        "sasl.mechanism.controller.protocol");
    ignore(
        "not used by this version",
        """
        early.start.listeners group.share.dlq.manager.class.name
        group.streams.topology.description.plugin.class log.dir.failure.timeout.ms
        log.initial.task.delay.ms
        max.request.partition.size.limit unstable.api.versions.enable
        unstable.feature.versions.enable
        """);
    ignore(
        "quotas are set at runtime with kafka-configs or 'ritsem quotas'",
        "quota.consumer.default quota.producer.default");
    ignore(
        "no longer exists in Kafka 4",
        """
        control.plane.listener.name controlled.shutdown.max.retries
        controlled.shutdown.retry.backoff.ms inter.broker.protocol.version
        log.message.downconversion.enable log.message.format.version offsets.commit.required.acks
        replica.high.watermark.checkpoint.interval reserved.broker.max.id
        zookeeper.connection.timeout.ms zookeeper.max.in.flight.requests zookeeper.session.timeout.ms
        zookeeper.set.acl
        """);

    ignore(
        "nodes read and write the topic __remote_log_metadata directly",
        "remote.log.metadata.manager.class.path remote.log.metadata.manager.listener.name");
    add(new Rule(SATISFIED, (value, given) -> true), PROVIDERS);
    refuseUnless(
        "org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager"
            ::equals,
        "remote log metadata plugins are not supported. Remove the setting to store the metadata"
            + " in the topic __remote_log_metadata; segments known only to the plugin will be"
            + " unreadable",
        "remote.log.metadata.manager.class.name");
    refuseUnless(
        String::isBlank,
        "this setting was removed from Kafka and is not supported; use listeners or"
            + " advertised.listeners",
        "advertised.host.name advertised.port host.name port");
    refuse(
        (value, given) -> value.isBlank() || given.stream().anyMatch(CLUSTER_KEYS::contains),
        "ZooKeeper is not supported: remove this setting and, unless the node is standalone, set"
            + " controller.quorum.voters on each node. To take over a Kafka cluster, migrate it"
            + " to KRaft with Kafka 3.9 first",
        "zookeeper.connect");
    refuse(
        (value, given) ->
            !value.equals("true") || given.contains("node.id") || given.contains("broker.id"),
        "node ids are not generated automatically: set node.id",
        "broker.id.generation.enable");
  }

  private KafkaOnlyKeys() {}

  /** The exact names. */
  static Set<String> names() {
    return RULES.keySet();
  }

  /**
   * Why nothing here depends on a key of Kafka.
   *
   * @throws IllegalArgumentException if something does
   */
  public static String reasonToIgnore(String key) {
    Rule rule = RULES.get(key);
    if (rule == null || rule.handling().effect() != Effect.IGNORED) {
      throw new IllegalArgumentException(key + " is not ignored");
    }
    return rule.handling().reason();
  }

  /**
   * What happens to a key with this value; empty if Kafka does not know the key either.
   *
   * @param given all keys that are given
   */
  static Optional<Handling> of(String key, String value, Set<String> given) {
    if (key.startsWith(SettingsCatalogue.LISTENER_PREFIX)) {
      return Optional.of(OF_LISTENER);
    }
    if (OF_PLUGINS.stream().anyMatch(key::startsWith)) {
      return Optional.of(SATISFIED);
    }
    return Optional.ofNullable(RULES.get(key))
        .map(rule ->
            rule.handling().effect() == Effect.REFUSED && rule.harmless().test(value.trim(), given)
                ? SATISFIED
                : rule.handling());
  }

  private static void ignore(String reason, String names) {
    add(new Rule(new Handling(Effect.IGNORED, reason), (value, given) -> true), names);
  }

  private static void refuseUnless(Predicate<String> harmless, String reason, String names) {
    refuse((value, given) -> harmless.test(value), reason, names);
  }

  private static void refuse(
      BiPredicate<String, Set<String>> harmless, String reason, String names) {
    add(new Rule(new Handling(Effect.REFUSED, reason), harmless), names);
  }

  private static void add(Rule rule, String names) {
    Arrays.stream(names.trim().split("\\s+")).forEach(name -> RULES.put(name, rule));
  }
}
