package dev.ritsem.broker.metadata.kraft;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.AclsImage;
import dev.ritsem.broker.metadata.access.ScramImage;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.config.BrokerConfigsImage;
import dev.ritsem.broker.metadata.config.GroupConfigsImage;
import dev.ritsem.broker.metadata.feature.FeaturesImage;
import dev.ritsem.broker.metadata.feature.SupportedFeatures;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.kraft.KraftRecord.AccessControlEntry;
import dev.ritsem.broker.metadata.kraft.KraftRecord.Bytes;
import dev.ritsem.broker.metadata.kraft.KraftRecord.Config;
import dev.ritsem.broker.metadata.kraft.KraftRecord.DelegationToken;
import dev.ritsem.broker.metadata.kraft.KraftRecord.FeatureLevel;
import dev.ritsem.broker.metadata.kraft.KraftRecord.Partition;
import dev.ritsem.broker.metadata.kraft.KraftRecord.ProducerIds;
import dev.ritsem.broker.metadata.kraft.KraftRecord.QuotaEntityPart;
import dev.ritsem.broker.metadata.kraft.KraftRecord.Topic;
import dev.ritsem.broker.metadata.kraft.KraftRecord.UserScramCredential;
import dev.ritsem.broker.metadata.kraft.KraftTakeover.Finding;
import dev.ritsem.broker.metadata.producer.ProducerIdsImage;
import dev.ritsem.broker.metadata.quota.ClientQuota;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.metadata.quota.QuotaEntity;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsImage;
import dev.ritsem.broker.metadata.token.DelegationTokensImage;
import dev.ritsem.broker.metadata.token.StoredToken;
import dev.ritsem.broker.metadata.topic.LogReport;
import dev.ritsem.broker.metadata.topic.PartitionRecovery;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The rollback: a snapshot with which Apache Kafka continues the cluster, with the same topics,
 * configs, users, ACLs, quotas, tokens and producer ids. Kafka's controllers take the newest one
 * that a majority of them has, like any snapshot.
 *
 * @param snapshot the content of its file
 * @param findings what Kafka cannot keep, and what prevents the release
 */
public record KraftRelease(ByteBuffer snapshot, List<Finding> findings) {
  /** The version of Kafka 4.3, which later versions raise when the operator says so. */
  private static final short METADATA_VERSION = 30;

  /**
   * What Kafka stores in another way, or switches on safely only after its brokers have registered:
   * with eligible leaders, a broker that the metadata do not know leaves the ISR of its partitions.
   */
  private static final Set<String> FEATURES_OF_KAFKA =
      Set.of(
          SupportedFeatures.METADATA_VERSION, "kraft.version", "eligible.leader.replicas.version");

  public KraftRelease {
    findings = List.copyOf(findings);
  }

  /**
   * Makes the snapshot. Equal images make equal records.
   *
   * @param image of the stopped cluster
   * @param id the same for equal images only
   * @param voters empty if only Kafka's settings name them
   */
  public static KraftRelease of(
      ClusterImage image, KraftSnapshotId id, List<KraftVoter> voters, long nowMs) {
    Conversion conversion = new Conversion();
    conversion.add(image);
    return new KraftRelease(
        KraftSnapshotWriter.write(conversion.records, id, voters, nowMs), conversion.findings);
  }

  /** Whether a snapshot that was copied is whole. */
  public static boolean isComplete(ByteBuffer snapshot) {
    return KraftLog.isComplete(snapshot);
  }

  /** Turns an image into Kafka's records, subject by subject. */
  private static final class Conversion {
    private final List<KraftRecord> records = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();

    void add(ClusterImage image) {
      records.add(new FeatureLevel(SupportedFeatures.METADATA_VERSION, METADATA_VERSION));
      FeaturesImage.of(image).finalized().forEach(this::feature);
      TopicsImage.of(image).all().forEach(this::topic);
      BrokerConfigsImage brokers = BrokerConfigsImage.of(image);
      configs(KraftMetadata.BROKER, "", "all brokers", brokers.ofAll());
      for (BrokerId id : brokers.brokers()) {
        configs(KraftMetadata.BROKER, id.toString(), "broker " + id, brokers.configs(id));
      }
      GroupConfigsImage.of(image)
          .all()
          .forEach(group ->
              configs(
                  KraftMetadata.GROUP, group.group(), "group " + group.group(), group.configs()));
      ClientMetricsImage.of(image)
          .all()
          .forEach(one ->
              configs(
                  KraftMetadata.CLIENT_METRICS,
                  one.name(),
                  "client metrics " + one.name(),
                  one.configs()));
      ScramImage.of(image).all().forEach(this::credential);
      AclsImage.of(image).all().forEach(this::acl);
      ClientQuotasImage.of(image).all().forEach(this::quota);
      DelegationTokensImage.of(image).all().forEach(this::token);
      long nextProducerId = ProducerIdsImage.of(image).next();
      if (nextProducerId > 0) {
        records.add(new ProducerIds(0, 0, nextProducerId));
      }
    }

    private void feature(String name, short level) {
      if (!FEATURES_OF_KAFKA.contains(name) && level > 0) {
        // Level 2 of share groups, their dead letters, comes with Kafka 4.4.
        records.add(new FeatureLevel(name, name.equals("share.version") ? (short) 1 : level));
      }
    }

    private void topic(TopicImage topic) {
      records.add(new Topic(topic.name(), topic.id()));
      for (int partition = 0; partition < topic.partitions().size(); partition++) {
        PartitionRegistration registration = topic.partitions().get(partition);
        records.add(partition(topic.id(), partition, registration));
        checkLogs("partition %s-%s".formatted(topic.name(), partition), registration.recovery());
      }
      configs(KraftMetadata.TOPIC, topic.name(), "topic " + topic.name(), topic.configs());
    }

    private void checkLogs(String subject, PartitionRecovery recovery) {
      if (recovery.isIsrInDoubt()) {
        findings.add(new Finding(true, subject, "its in-sync replicas may lack committed records"));
      }
      if (recovery.difference() != null) {
        findings.add(new Finding(false, subject, "its replicas have different records"));
      }
      for (LogReport report : recovery.reports()) {
        if (report.isDamaged()) {
          findings.add(
              new Finding(
                  false,
                  subject,
                  "the damaged offsets %s on node %s are not repaired"
                      .formatted(report.damaged(), report.broker())));
        }
      }
    }

    /** The first controller elects a leader from the ISR, with a higher epoch. */
    private static Partition partition(TopicId topic, int number, PartitionRegistration partition) {
      return new Partition(
          topic,
          number,
          ids(partition.replicas()),
          ids(partition.isr()),
          ids(partition.removingReplicas()),
          ids(partition.addingReplicas()),
          -1,
          partition.leaderEpoch() + 1,
          partition.partitionEpoch() + 1,
          Collections.nCopies(partition.replicas().size(), TopicId.ZERO),
          List.of(),
          List.of());
    }

    private static List<Integer> ids(List<BrokerId> brokers) {
      return brokers.stream().map(BrokerId::value).toList();
    }

    private void configs(int type, String name, String subject, Map<String, String> configs) {
      configs.forEach((key, value) -> {
        if (!TopicSettings.isKafkas(key)) {
          findings.add(
              new Finding(
                  false,
                  subject,
                  "skipping the config %s, which Kafka does not support".formatted(key)));
        } else {
          records.add(new Config(type, name, key, value));
        }
      });
    }

    private void credential(ScramRecord user) {
      records.add(
          new UserScramCredential(
              user.user(),
              user.mechanism().equals("SCRAM-SHA-256") ? 1 : 2,
              new Bytes(user.salt()),
              new Bytes(user.storedKey()),
              new Bytes(user.serverKey()),
              user.iterations()));
    }

    /** An ACL has an id in Kafka, by which each controller must be able to remove it. */
    private static TopicId id(AclRecord acl) {
      String fields =
          "%s %s %s %s %s %s %s"
              .formatted(
                  acl.resourceType(),
                  acl.resourceName(),
                  acl.patternType(),
                  acl.principal(),
                  acl.host(),
                  acl.operation(),
                  acl.permission());
      return TopicId.of(UUID.nameUUIDFromBytes(fields.getBytes(StandardCharsets.UTF_8)));
    }

    private void acl(AclRecord acl) {
      records.add(
          new AccessControlEntry(
              id(acl),
              acl.resourceType(),
              acl.resourceName(),
              acl.patternType(),
              acl.principal(),
              acl.host(),
              acl.operation(),
              acl.permission()));
    }

    private void quota(ClientQuota quota) {
      List<QuotaEntityPart> entity = new ArrayList<>();
      addPart(entity, "user", quota.entity().user());
      addPart(entity, "client-id", quota.entity().clientId());
      addPart(entity, "ip", quota.entity().ip());
      quota
          .values()
          .forEach(
              (key, value) -> records.add(new KraftRecord.ClientQuota(entity, key, value, false)));
    }

    private static void addPart(List<QuotaEntityPart> entity, String type, @Nullable String name) {
      if (name != null) {
        entity.add(new QuotaEntityPart(type, name.equals(QuotaEntity.DEFAULT) ? null : name));
      }
    }

    private void token(StoredToken token) {
      records.add(
          new DelegationToken(
              token.owner(),
              token.requester(),
              token.renewers(),
              token.issuedMs(),
              token.maxMs(),
              token.expiryMs(),
              token.id()));
    }
  }
}
