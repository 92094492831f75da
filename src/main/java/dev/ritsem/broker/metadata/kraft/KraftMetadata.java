package dev.ritsem.broker.metadata.kraft;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.kraft.KraftRecord.AccessControlEntry;
import dev.ritsem.broker.metadata.kraft.KraftRecord.ClientQuota;
import dev.ritsem.broker.metadata.kraft.KraftRecord.DelegationToken;
import dev.ritsem.broker.metadata.kraft.KraftRecord.Partition;
import dev.ritsem.broker.metadata.kraft.KraftRecord.QuotaEntityPart;
import dev.ritsem.broker.metadata.kraft.KraftRecord.RegisterBroker;
import dev.ritsem.broker.metadata.kraft.KraftRecord.UserScramCredential;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a Kafka cluster at one offset of its metadata log, like Kafka's MetadataImage. It
 * is built by {@link #apply}, in the order of the records. Used by one thread.
 *
 * <p>Records of an open metadata transaction count when it ends, and not if the log ends before.
 */
final class KraftMetadata {
  /** A config of a topic in Kafka's {@code ConfigResource.Type}. */
  static final int TOPIC = 2;

  static final int BROKER = 4;
  static final int CLIENT_METRICS = 16;
  static final int GROUP = 32;

  private final Map<TopicId, KraftTopic> topics = new TreeMap<>();
  private final Map<ConfigResource, Map<String, String>> configs = new TreeMap<>();
  private final Map<TopicId, AccessControlEntry> acls = new TreeMap<>();
  private final Map<String, UserScramCredential> credentials = new TreeMap<>();
  private final Map<QuotaId, ClientQuota> quotas = new java.util.LinkedHashMap<>();
  private final Map<String, DelegationToken> tokens = new TreeMap<>();
  private final Map<String, Short> features = new TreeMap<>();
  private final Map<Integer, RegisterBroker> brokers = new TreeMap<>();
  private long nextProducerId;
  private int zkMigration;

  /** The records since the begin of a metadata transaction; null outside of one. */
  private @Nullable List<KraftRecord> transaction;

  /** A topic with its partitions by number. */
  record KraftTopic(String name, TopicId id, TreeMap<Integer, Partition> partitions) {}

  /** What configs belong to. */
  record ConfigResource(int type, String name) implements Comparable<ConfigResource> {
    @Override
    public int compareTo(ConfigResource other) {
      int order = Integer.compare(type, other.type);
      return order == 0 ? name.compareTo(other.name) : order;
    }
  }

  private record QuotaId(Set<QuotaEntityPart> entity, String key) {}

  /**
   * Applies the next record.
   *
   * @throws KraftFormatException if it contradicts the records before
   */
  void apply(KraftRecord record) {
    if (record instanceof KraftRecord.BeginTransaction) {
      transaction = new ArrayList<>();
    } else if (record instanceof KraftRecord.AbortTransaction) {
      transaction = null;
    } else if (record instanceof KraftRecord.EndTransaction) {
      List<KraftRecord> whole = transaction;
      transaction = null;
      if (whole != null) {
        whole.forEach(this::change);
      }
    } else if (transaction != null) {
      transaction.add(record);
    } else {
      change(record);
    }
  }

  private void change(KraftRecord record) {
    switch (record) {
      case KraftRecord.PartitionChange change -> {
        KraftTopic topic = topic(change.topic());
        Partition partition = topic.partitions().get(change.partition());
        if (partition == null) {
          throw new KraftFormatException(
              "found a change to unknown partition %s-%s"
                  .formatted(topic.name(), change.partition()));
        }
        topic.partitions().put(change.partition(), changed(partition, change));
      }
      case Partition partition ->
          topic(partition.topic()).partitions().put(partition.partition(), partition);
      case KraftRecord.Topic topic ->
          topics.put(topic.id(), new KraftTopic(topic.name(), topic.id(), new TreeMap<>()));
      case KraftRecord.RemoveTopic removed -> {
        configs.remove(new ConfigResource(TOPIC, topic(removed.id()).name()));
        topics.remove(removed.id());
      }
      case KraftRecord.ClearElr cleared -> clearEligibleLeaders(cleared.topic());
      case KraftRecord.Config config -> change(config);
      case KraftRecord.FeatureLevel feature ->
          put(features, feature.name(), feature.level() == 0 ? null : feature.level());
      case KraftRecord.ProducerIds ids -> nextProducerId = ids.nextProducerId();
      case RegisterBroker broker -> brokers.put(broker.broker(), broker);
      case KraftRecord.UnregisterBroker broker -> brokers.remove(broker.broker());
      case KraftRecord.ZkMigrationState state -> zkMigration = state.state();
      default -> changeAccess(record);
    }
  }

  private void changeAccess(KraftRecord record) {
    if (record instanceof AccessControlEntry acl) {
      acls.put(acl.id(), acl);
    } else if (record instanceof KraftRecord.RemoveAccessControlEntry acl) {
      acls.remove(acl.id());
    } else if (record instanceof UserScramCredential user) {
      credentials.put(credential(user.name(), user.mechanism()), user);
    } else if (record instanceof KraftRecord.RemoveUserScramCredential user) {
      credentials.remove(credential(user.name(), user.mechanism()));
    } else if (record instanceof ClientQuota quota) {
      put(
          quotas,
          new QuotaId(Set.copyOf(quota.entity()), quota.key()),
          quota.remove() ? null : quota);
    } else if (record instanceof DelegationToken token) {
      tokens.put(token.tokenId(), token);
    } else if (record instanceof KraftRecord.RemoveDelegationToken token) {
      tokens.remove(token.tokenId());
    }
  }

  private static <K, V> void put(Map<K, V> map, K key, @Nullable V value) {
    if (value == null) {
      map.remove(key);
    } else {
      map.put(key, value);
    }
  }

  private static String credential(String user, int mechanism) {
    return mechanism + user;
  }

  private KraftTopic topic(TopicId id) {
    KraftTopic topic = topics.get(id);
    if (topic == null) {
      throw new KraftFormatException("found a change to unknown topic " + id);
    }
    return topic;
  }

  private void change(KraftRecord.Config config) {
    ConfigResource resource = new ConfigResource(config.resourceType(), config.resourceName());
    Map<String, String> ofResource = configs.computeIfAbsent(resource, added -> new TreeMap<>());
    put(ofResource, config.name(), config.value());
    if (ofResource.isEmpty()) {
      configs.remove(resource);
    }
  }

  private void clearEligibleLeaders(String name) {
    for (KraftTopic topic : topics.values()) {
      if (name.isEmpty() || topic.name().equals(name)) {
        topic
            .partitions()
            .replaceAll((number, partition) ->
                partition.eligibleLeaders().isEmpty() && partition.lastKnownLeaders().isEmpty()
                    ? partition
                    : changed(
                        partition,
                        new KraftRecord.PartitionChange(
                            topic.id(),
                            number,
                            null,
                            KraftRecord.NO_LEADER_CHANGE,
                            null,
                            null,
                            null,
                            null,
                            List.of(),
                            List.of())));
      }
    }
  }

  // The epochs are not in the record: each change raises the partition's, and each with a leader,
  // also the same one, the leader's.
  private static Partition changed(Partition partition, KraftRecord.PartitionChange change) {
    boolean elected = change.leader() != KraftRecord.NO_LEADER_CHANGE;
    return new Partition(
        partition.topic(),
        partition.partition(),
        either(change.replicas(), partition.replicas()),
        either(change.isr(), partition.isr()),
        either(change.removingReplicas(), partition.removingReplicas()),
        either(change.addingReplicas(), partition.addingReplicas()),
        elected ? change.leader() : partition.leader(),
        elected ? partition.leaderEpoch() + 1 : partition.leaderEpoch(),
        partition.partitionEpoch() + 1,
        either(change.directories(), partition.directories()),
        either(change.eligibleLeaders(), partition.eligibleLeaders()),
        either(change.lastKnownLeaders(), partition.lastKnownLeaders()));
  }

  private static <T> List<T> either(@Nullable List<T> changed, List<T> before) {
    return changed == null ? before : changed;
  }

  Collection<KraftTopic> topics() {
    return topics.values();
  }

  /** The configs of one resource, by key; empty if it has none. */
  Map<String, String> configs(int type, String name) {
    return configs.getOrDefault(new ConfigResource(type, name), Map.of());
  }

  Map<ConfigResource, Map<String, String>> configs() {
    return configs;
  }

  Collection<AccessControlEntry> acls() {
    return acls.values();
  }

  Collection<UserScramCredential> credentials() {
    return credentials.values();
  }

  Collection<ClientQuota> quotas() {
    return quotas.values();
  }

  Collection<DelegationToken> tokens() {
    return tokens.values();
  }

  Map<String, Short> features() {
    return features;
  }

  Collection<RegisterBroker> brokers() {
    return brokers.values();
  }

  long nextProducerId() {
    return nextProducerId;
  }

  /** Whether the cluster is moving from ZooKeeper and is not finished. */
  boolean migratesFromZooKeeper() {
    return zkMigration == 1 || zkMigration == 2;
  }
}
