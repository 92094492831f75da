package dev.ritsem.broker.server.quota;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.quota.ClientQuota;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.metadata.quota.QuotaEntity;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.plugin.ReconfigurablePlugins;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaEntity.ConfigEntity;
import org.apache.kafka.server.quota.ClientQuotaEntity.ConfigEntityType;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.jspecify.annotations.Nullable;

/**
 * An operator's class that decides which quotas clients have (KIP-257). It learns the stored quotas
 * and the cluster's metadata. The controller, which limits mutations, applies the stored ones.
 */
public final class QuotaPlugin implements AutoCloseable {
  static final Setting<String> CALLBACK_CLASS =
      Setting.ofString("client.quota.callback.class", "")
          .documentation(
              "An implementation of Kafka's ClientQuotaCallback that determines client quotas,"
                  + " replacing the built-in rules for users and client ids.")
          .build();

  private static final Map<QuotaType, ClientQuotaType> TYPES =
      Map.of(
          QuotaType.PRODUCE, ClientQuotaType.PRODUCE,
          QuotaType.FETCH, ClientQuotaType.FETCH,
          QuotaType.REQUEST, ClientQuotaType.REQUEST);

  private final ClientQuotaCallback callback;

  /** The stored quotas that the class knows. */
  private final Map<QuotaType, Map<QuotaEntity, Double>> known = new EnumMap<>(QuotaType.class);

  QuotaPlugin(ClientQuotaCallback callback) {
    this.callback = callback;
  }

  /**
   * Makes the class that the settings name; null if they name none.
   *
   * @throws SettingsException if it cannot be used
   */
  // A plugin may fail in any way; its name helps to find out why.
  public static @Nullable QuotaPlugin of(Settings settings) {
    String name = settings.get(CALLBACK_CLASS).strip();
    if (name.isEmpty()) {
      return null;
    }
    try {
      ClientQuotaCallback callback = Utils.newInstance(name, ClientQuotaCallback.class);
      callback.configure(new HashMap<>(settings.originals()));
      return new QuotaPlugin(callback);
    } catch (ClassNotFoundException | RuntimeException e) {
      throw new SettingsException(
          "%s: %s cannot be used: %s".formatted(CALLBACK_CLASS, name, e), e);
    }
  }

  /** Has the class follow changed settings, if it can. */
  public void follow(ReconfigurablePlugins plugins) {
    plugins.add(callback);
  }

  boolean decides(QuotaType type) {
    return TYPES.containsKey(type);
  }

  /** Passes on an image and returns the limits from then on. May block; not thread-safe. */
  // Kafka's brokers still pass on the metadata.
  @SuppressWarnings("removal")
  Map<QuotaType, ClientLimits> update(ClusterImage image) {
    var _ = callback.updateClusterMetadata(cluster(image));
    Map<QuotaType, ClientLimits> limits = new EnumMap<>(QuotaType.class);
    TYPES.forEach((type, kafkas) -> {
      Map<QuotaEntity, Double> before = known.getOrDefault(type, Map.of());
      Map<QuotaEntity, Double> after = stored(image, type);
      before.keySet().stream()
          .filter(entity -> !after.containsKey(entity))
          .forEach(entity -> callback.removeQuota(kafkas, entity(entity)));
      after.forEach((entity, value) -> {
        if (!value.equals(before.get(entity))) {
          callback.updateQuota(kafkas, entity(entity), value);
        }
      });
      known.put(type, after);
      limits.put(type, new Limits(callback, kafkas));
    });
    return limits;
  }

  private static Map<QuotaEntity, Double> stored(ClusterImage image, QuotaType type) {
    Map<QuotaEntity, Double> stored = new HashMap<>();
    for (ClientQuota quota : ClientQuotasImage.of(image).all()) {
      Double value = quota.values().get(type.key().text());
      if (value != null) {
        stored.put(quota.entity(), value);
      }
    }
    return stored;
  }

  private record NamedEntity(String name, ConfigEntityType entityType) implements ConfigEntity {}

  private static ClientQuotaEntity entity(QuotaEntity entity) {
    List<ConfigEntity> parts = new ArrayList<>();
    if (entity.user() != null) {
      parts.add(part(entity.user(), ConfigEntityType.USER, ConfigEntityType.DEFAULT_USER));
    }
    if (entity.clientId() != null) {
      parts.add(
          part(entity.clientId(), ConfigEntityType.CLIENT_ID, ConfigEntityType.DEFAULT_CLIENT_ID));
    }
    return () -> parts;
  }

  private static ConfigEntity part(String name, ConfigEntityType own, ConfigEntityType others) {
    return new NamedEntity(name, name.equals(QuotaEntity.DEFAULT) ? others : own);
  }

  private static Cluster cluster(ClusterImage image) {
    Map<BrokerId, Node> nodes = new HashMap<>();
    for (BrokerRegistration broker : BrokersImage.of(image).active()) {
      Endpoint first = broker.endpoints().get(0);
      nodes.put(
          broker.id(), new Node(broker.id().value(), first.host(), first.port(), broker.rack()));
    }
    List<PartitionInfo> partitions = new ArrayList<>();
    for (TopicImage topic : TopicsImage.of(image).all()) {
      for (int i = 0; i < topic.partitions().size(); i++) {
        PartitionRegistration partition = topic.partitions().get(i);
        partitions.add(
            new PartitionInfo(
                topic.name(),
                i,
                partition.leader() == null ? null : nodes.get(partition.leader()),
                nodes(partition.replicas(), nodes),
                nodes(partition.isr(), nodes)));
      }
    }
    return new Cluster(image.clusterId(), nodes.values(), partitions, Set.of(), Set.of());
  }

  /** Brokers that are not active have no address. */
  private static Node[] nodes(List<BrokerId> ids, Map<BrokerId, Node> active) {
    return ids.stream()
        .map(id -> active.getOrDefault(id, new Node(id.value(), "", -1)))
        .toArray(Node[]::new);
  }

  @Override
  public void close() {
    callback.close();
  }

  /** The cached decisions of the class for one type, until it reports a change. */
  private static final class Limits implements ClientLimits {
    private final ClientQuotaCallback callback;
    private final ClientQuotaType type;

    Limits(ClientQuotaCallback callback, ClientQuotaType type) {
      this.callback = callback;
      this.type = type;
    }

    @Override
    public boolean isEmpty() {
      return false;
    }

    @Override
    public @Nullable Limit find(KafkaPrincipal client, String clientId) {
      // The tags are kept, and often contain the id.
      Map<String, String> tags = callback.quotaMetricTags(type, client, ClientNames.kept(clientId));
      Double perSecond = tags == null || tags.isEmpty() ? null : callback.quotaLimit(type, tags);
      return perSecond == null ? null : new Limit(tags, perSecond);
    }

    @Override
    public ClientLimits newest() {
      return callback.quotaResetRequired(type) ? new Limits(callback, type) : this;
    }
  }
}
