package dev.ritsem.broker.metadata.kraft;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.metadata.access.AclEvent.AclCreated;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.ScramEvent.ScramCredentialSet;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.config.ConfigEvent.BrokerConfigsChanged;
import dev.ritsem.broker.metadata.config.ConfigEvent.GroupConfigsChanged;
import dev.ritsem.broker.metadata.feature.FeatureLevelSet;
import dev.ritsem.broker.metadata.feature.SupportedFeatures;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.kraft.KraftMetadata.ConfigResource;
import dev.ritsem.broker.metadata.kraft.KraftMetadata.KraftTopic;
import dev.ritsem.broker.metadata.kraft.KraftRecord.ClientQuota;
import dev.ritsem.broker.metadata.kraft.KraftRecord.QuotaEntityPart;
import dev.ritsem.broker.metadata.kraft.KraftRecord.UserScramCredential;
import dev.ritsem.broker.metadata.kraft.KraftTakeover.Finding;
import dev.ritsem.broker.metadata.kraft.KraftTakeover.Rules;
import dev.ritsem.broker.metadata.producer.ProducerIdsReserved;
import dev.ritsem.broker.metadata.quota.ClientQuotasChanged;
import dev.ritsem.broker.metadata.quota.QuotaEntity;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsChanged;
import dev.ritsem.broker.metadata.token.DelegationTokenEvent.DelegationTokenSet;
import dev.ritsem.broker.metadata.token.StoredToken;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Turns Kafka's metadata into events of Ritsem, subject by subject. Used once. */
final class KraftConversion {
  /** The lowest level of metadata.version that is taken over. */
  private static final int KAFKA_3_7 = 15;

  private final KraftMetadata kafka;
  private final Rules rules;
  private final List<MetadataEvent> events = new ArrayList<>();
  private final List<Finding> findings = new ArrayList<>();

  KraftConversion(KraftMetadata kafka, Rules rules) {
    this.kafka = kafka;
    this.rules = rules;
  }

  KraftTakeover result(KraftLog log) {
    if (kafka.migratesFromZooKeeper()) {
      prevent(
          "the cluster",
          "its migration from ZooKeeper is not finished; finish it with Kafka 3.9 first");
    }
    features();
    producerIds();
    configs();
    kafka.credentials().forEach(this::credential);
    tokens();
    kafka.acls().forEach(this::acl);
    kafka.quotas().forEach(this::quota);
    kafka.topics().stream().sorted(Comparator.comparing(KraftTopic::name)).forEach(this::topic);
    return new KraftTakeover(
        log.endOffset(),
        log.epoch(),
        kafka.brokers().stream().map(broker -> new BrokerId(broker.broker())).toList(),
        events,
        findings);
  }

  private void prevent(String subject, String text) {
    findings.add(new Finding(true, subject, text));
  }

  private void differs(String subject, String text) {
    findings.add(new Finding(false, subject, text));
  }

  /** A feature that Kafka has not finalised is off, and stays so if it can be off here. */
  private void features() {
    for (SupportedFeatures.Feature feature : SupportedFeatures.ALL) {
      short level = kafka.features().getOrDefault(feature.name(), (short) 0);
      if (level > feature.highest()) {
        prevent(
            "feature " + feature.name(),
            "it has level %s, but the highest supported level is %s"
                .formatted(level, feature.highest()));
      }
      events.add(new FeatureLevelSet(feature.name(), (short) Math.max(level, feature.lowest())));
    }
    if (kafka.features().getOrDefault(SupportedFeatures.METADATA_VERSION, (short) 0) < KAFKA_3_7) {
      prevent(
          "the cluster",
          "its metadata has the format of Kafka 3.6 or older. Upgrade Kafka to 4.0 or"
              + " later first, and finalize the upgrade with kafka-features upgrade"
              + " --release-version 4.0");
    }
  }

  private void producerIds() {
    long next = kafka.nextProducerId();
    if (next > 0) {
      events.add(new ProducerIdsReserved(next - 1, 1));
    }
  }

  private void configs() {
    for (Map.Entry<ConfigResource, Map<String, String>> entry : kafka.configs().entrySet()) {
      String name = entry.getKey().name();
      Map<String, String> configs = entry.getValue();
      switch (entry.getKey().type()) {
        case KraftMetadata.TOPIC -> {
          // Stored with the topics.
        }
        case KraftMetadata.BROKER -> {
          BrokerId broker = name.isEmpty() ? null : new BrokerId(Integer.parseInt(name));
          String subject = broker == null ? "all brokers" : "broker " + name;
          Map<String, String> known = accepted(subject, configs, this::checkBrokerConfig);
          addUnlessEmpty(known, new BrokerConfigsChanged(broker, known, Set.of()));
        }
        case KraftMetadata.GROUP -> {
          Map<String, String> known = accepted("group " + name, configs, rules.groups()::validate);
          addUnlessEmpty(known, new GroupConfigsChanged(name, known, Set.of()));
        }
        case KraftMetadata.CLIENT_METRICS -> events.add(new ClientMetricsChanged(name, configs));
        default ->
            differs(
                "the configs of " + name,
                "they have the unknown type " + entry.getKey().type() + " and are skipped");
      }
    }
  }

  private void addUnlessEmpty(Map<String, String> configs, MetadataEvent event) {
    if (!configs.isEmpty()) {
      events.add(event);
    }
  }

  private void checkBrokerConfig(Map<String, String> single) {
    single.forEach((key, value) -> {
      Setting<?> setting = rules.brokers().find(key);
      if (setting == null) {
        throw WireException.invalidRequest("Ritsem has no such setting");
      }
      setting.read(value, "Kafka's metadata");
    });
  }

  /** The configs that this cluster has too; the others are reported. */
  private Map<String, String> accepted(
      String subject, Map<String, String> configs, Consumer<Map<String, String>> check) {
    Map<String, String> known = new TreeMap<>();
    configs.forEach((key, value) -> {
      try {
        check.accept(Map.of(key, value));
        known.put(key, value);
      } catch (WireException | SettingsException e) {
        differs(subject, "skipping the config %s: %s".formatted(key, e.getMessage()));
      }
    });
    return known;
  }

  private void credential(UserScramCredential user) {
    events.add(
        new ScramCredentialSet(
            new ScramRecord(
                user.name(),
                user.mechanism() == 1 ? "SCRAM-SHA-256" : "SCRAM-SHA-512",
                user.salt().base64(),
                user.storedKey().base64(),
                user.serverKey().base64(),
                user.iterations())));
  }

  private void tokens() {
    Function<String, String> password = rules.tokenPassword();
    if (password == null) {
      if (!kafka.tokens().isEmpty()) {
        differs(
            kafka.tokens().size() + " delegation tokens",
            "they are skipped because delegation.token.secret.key is not set");
      }
      return;
    }
    for (KraftRecord.DelegationToken token : kafka.tokens()) {
      events.add(
          new DelegationTokenSet(
              new StoredToken(
                  token.tokenId(),
                  password.apply(token.tokenId()),
                  token.owner(),
                  token.requester(),
                  token.renewers(),
                  token.issuedMs(),
                  token.maxMs(),
                  token.expiryMs())));
    }
  }

  private void acl(KraftRecord.AccessControlEntry acl) {
    events.add(
        new AclCreated(
            new AclRecord(
                acl.resourceType(),
                acl.patternType(),
                acl.resourceName(),
                acl.principal(),
                acl.host(),
                acl.operation(),
                acl.permission())));
  }

  private void quota(ClientQuota quota) {
    Map<String, String> entity = new TreeMap<>();
    for (QuotaEntityPart part : quota.entity()) {
      entity.put(part.type(), Objects.requireNonNullElse(part.name(), QuotaEntity.DEFAULT));
    }
    events.add(
        new ClientQuotasChanged(
            new QuotaEntity(entity.get("user"), entity.get("client-id"), entity.get("ip")),
            Map.of(quota.key(), quota.value()),
            List.of()));
  }

  private void topic(KraftTopic topic) {
    String subject = "topic " + topic.name();
    Map<String, String> configs =
        accepted(
            subject, kafka.configs(KraftMetadata.TOPIC, topic.name()), rules.topics()::validate);
    List<PartitionRegistration> partitions = new ArrayList<>();
    topic
        .partitions()
        .forEach((number, partition) -> {
          if (number != partitions.size()) {
            throw new KraftFormatException(
                "%s has partition %s, but the preceding partition is missing"
                    .formatted(subject, number));
          }
          partitions.add(partition(subject, partition));
        });
    events.add(new TopicCreated(new TopicImage(topic.name(), topic.id(), partitions, configs)));
  }

  /**
   * The partition without a leader: one of its in-sync replicas is elected when it registers. Kafka
   * stops with an empty ISR, and names the replicas with all acknowledged records as eligible
   * leaders (KIP-966).
   */
  private PartitionRegistration partition(String subject, KraftRecord.Partition partition) {
    List<Integer> complete =
        Stream.concat(partition.isr().stream(), partition.eligibleLeaders().stream())
            .distinct()
            .filter(partition.replicas()::contains)
            .toList();
    if (complete.isEmpty()) {
      complete = lastLeaders(subject, partition);
    }
    return new PartitionRegistration(
        ids(partition.replicas()),
        ids(complete),
        ids(partition.addingReplicas()),
        ids(partition.removingReplicas()),
        null,
        partition.leaderEpoch() + 1,
        partition.partitionEpoch() + 1);
  }

  private List<Integer> lastLeaders(String subject, KraftRecord.Partition partition) {
    String name = "%s, partition %s".formatted(subject, partition.partition());
    List<Integer> last =
        partition.lastKnownLeaders().stream().filter(partition.replicas()::contains).toList();
    if (partition.replicas().size() == 1) {
      return partition.replicas();
    } else if (last.isEmpty()) {
      prevent(
          name,
          "Kafka does not know which of its replicas has all acknowledged records;"
              + " start Kafka, wait until the partition has a leader, and stop Kafka again");
      return partition.replicas();
    }
    differs(
        name,
        "no replica is known to have all acknowledged records; the last known leader, broker %s, becomes the leader"
            .formatted(last.get(0)));
    return last;
  }

  private static List<BrokerId> ids(List<Integer> brokers) {
    return brokers.stream().map(BrokerId::new).toList();
  }
}
