package dev.ritsem.node.internal.feature;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.coordinator.CoordinatorRuntime;
import dev.ritsem.broker.coordinator.CoordinatorSettings;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.coordinator.StateMachineFactories;
import dev.ritsem.broker.http.registry.RegistryRoutes;
import dev.ritsem.broker.metadata.topic.MirrorTopics;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.registry.NodeRegistry;
import dev.ritsem.broker.registry.RegisteredSchemas;
import dev.ritsem.broker.registry.RegistryEnvelopeHandler;
import dev.ritsem.broker.registry.RegistryEvent;
import dev.ritsem.broker.registry.RegistryRecordFormat;
import dev.ritsem.broker.registry.RegistryRequest;
import dev.ritsem.broker.registry.RegistryStateMachine;
import dev.ritsem.broker.server.handler.record.TopicSchemas;
import dev.ritsem.wire.record.Compression;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The schema registry. Its topic is created with the first schema. */
public final class RegistryFeature implements Feature {
  /** Where the paths of the registry are at the console's address. */
  private static final String PREFIX = "/registry";

  private static final int APPEND_TIMEOUT_MS = 5_000;
  private static final int LOAD_BUFFER_BYTES = 5_242_880;
  private static final int REPLICAS = 3;

  /** What all schemas may take. */
  private static final int PART_OF_BUDGET = 8;

  /** A topic that was copied from another registry may have so many times as much. */
  private static final int COPIED_PART = 4;

  private static final int PORT_MAX = 65_535;

  private static final Setting<Integer> PORT =
      Setting.ofInt("ritsem.registry.port", 8_081)
          .between(0, PORT_MAX)
          .documentation(
              "Port of the schema registry, on the host of ritsem.http.address. If the port is 0"
                  + " or in use, the registry is available only under /registry at"
                  + " ritsem.http.address.")
          .build();

  private final HttpFeature http;
  private @Nullable RegisteredSchemas schemas;

  /**
   * @param http serves the paths
   */
  public RegistryFeature(HttpFeature http) {
    this.http = http;
  }

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(new SettingsCatalogue.Section("Built-in schema registry", "", List.of(PORT)));
  }

  /** The schemas of records, on any broker. */
  TopicSchemas schemas() {
    return Objects.requireNonNull(schemas, "not started");
  }

  @Override
  public void start(NodeContext node) {
    CoordinatorTopic topic = topic(node.cluster().voters());
    long bytesMax = node.memory().limit() / PART_OF_BUDGET;
    CoordinatorRuntime<RegistryEvent, RegistryRequest<?>, RegistryStateMachine> states =
        CoordinatorRuntime.start(
            node.system(),
            "schema registries",
            node.coordinatorParts(MemoryUse.SCHEMAS),
            new CoordinatorSettings(topic, Compression.NONE, LOAD_BUFFER_BYTES, APPEND_TIMEOUT_MS),
            new RegistryRecordFormat(node.clock()),
            StateMachineFactories.always(
                entity -> new RegistryStateMachine(COPIED_PART * bytesMax, () -> isMirror(node))));
    node.shutdown().onUnbind("schema registry", states::close);
    NodeRegistry registry =
        new NodeRegistry(
            new NodeRegistry.Parts(
                node.nodeId(),
                states,
                node.coordinatorLocator(topic),
                node.images(),
                node.cluster().brokers(),
                node.clock(),
                node.timers(),
                node.memory(),
                bytesMax));
    schemas = new RegisteredSchemas(registry, node.clock(), bytesMax);
    node.handlers().addRegistry(new RegistryEnvelopeHandler(registry));
    if (http.isServed(node)) {
      http.add(
          node, "schema registry", PORT, PREFIX, prefix -> RegistryRoutes.of(registry, prefix));
    }
  }

  /** As Confluent's registry creates it, so that a registry can also move out. */
  CoordinatorTopic topic(int voters) {
    int replicas = Math.min(REPLICAS, voters);
    return new CoordinatorTopic(
        NodeRegistry.TOPIC,
        1,
        replicas,
        Map.of(
            "cleanup.policy",
            "compact",
            "min.insync.replicas",
            Integer.toString(Math.min(2, replicas)),
            "unclean.leader.election.enable",
            "false"));
  }

  private static boolean isMirror(NodeContext node) {
    TopicImage topic = TopicsImage.of(node.images().current()).find(NodeRegistry.TOPIC);
    return topic != null && !MirrorTopics.linkOf(topic).isEmpty();
  }
}
