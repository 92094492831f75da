package dev.ritsem.plan;

import static dev.ritsem.plan.AdminAnswers.get;
import static dev.ritsem.plan.AdminAnswers.read;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeUserScramCredentialsResult;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.UserScramCredentialsDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.jspecify.annotations.Nullable;

/** Reads what a cluster has, and only what is compared: other parts may need more permissions. */
public final class PresentClusterReader {
  /** Topics in one request. */
  private static final int BATCH = 500;

  private static final String DESCRIBE_CLUSTER = "Describe on the cluster";

  private final Admin admin;
  private final SchemaSubjects schemas;
  private final ConnectCluster connect;

  public PresentClusterReader(ClusterServices services) {
    this.admin = services.admin();
    this.schemas = services.schemas();
    this.connect = services.connect();
  }

  /** Everything. */
  public PresentCluster all() {
    return new PresentCluster(
        topics(topicNames(), null),
        logins(read("the users", DESCRIBE_CLUSTER, admin.describeUserScramCredentials().users())),
        quotas(),
        acls(),
        Map.of(),
        connect.present());
  }

  /**
   * What the comparison with files needs.
   *
   * @param owned whether topics that the files lack are compared too
   */
  public PresentCluster comparedWith(WantedCluster wanted, boolean owned) {
    Set<String> names = new TreeSet<>();
    if (owned || !wanted.topics().isEmpty()) {
      names.addAll(topicNames());
    }
    if (!owned) {
      names.retainAll(wanted.topics().keySet());
    }
    Collection<WantedUser> users = wanted.users().values();
    return new PresentCluster(
        topics(names, wanted.topics()),
        // Apache Kafka does not respond if a user without the permission asks for all.
        logins(users.stream().filter(WantedUser::login).map(WantedUser::name).toList()),
        users.stream().anyMatch(user -> user.quotas() != null) ? quotas() : Map.of(),
        users.stream().anyMatch(user -> user.acls() != null) ? acls() : Set.of(),
        subjects(wanted.schemas()),
        wanted.connectors().isEmpty() ? Map.of() : connect.present());
  }

  /** Null for Apache Kafka, which has no registry. */
  private @Nullable Map<String, PresentSubject> subjects(Map<String, WantedSchema> wanted) {
    try {
      Map<String, PresentSubject> subjects = new TreeMap<>();
      SchemaGraph files = new SchemaGraph(wanted);
      wanted.forEach((subject, schema) -> subjects.put(subject, schemas.present(schema, files)));
      return subjects;
    } catch (UnsupportedVersionException e) {
      return null;
    }
  }

  private Set<String> topicNames() {
    return get(admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
  }

  /** Topics that are deleted meanwhile are missing. */
  private SortedMap<String, PresentTopic> topics(
      Set<String> names, @Nullable Map<String, WantedTopic> wanted) {
    SortedMap<String, PresentTopic> topics = new TreeMap<>();
    List<String> all = List.copyOf(names);
    for (int from = 0; from < all.size(); from += BATCH) {
      List<String> some = all.subList(from, Math.min(all.size(), from + BATCH));
      Map<String, KafkaFuture<TopicDescription>> described =
          admin.describeTopics(some).topicNameValues();
      Map<ConfigResource, KafkaFuture<Config>> configs =
          admin
              .describeConfigs(some.stream().map(PresentClusterReader::resource).toList())
              .values();
      for (String name : some) {
        PresentTopic topic =
            topic(
                name,
                Objects.requireNonNull(described.get(name)),
                Objects.requireNonNull(configs.get(resource(name))));
        if (topic != null) {
          topics.put(name, topic);
        }
      }
    }
    boolean moving = topics.values().stream().anyMatch(topic -> mayMove(topic, wanted));
    return moving ? afterMoves(topics) : topics;
  }

  private static ConfigResource resource(String topic) {
    return new ConfigResource(ConfigResource.Type.TOPIC, topic);
  }

  /** Null if the topic is gone. */
  private static @Nullable PresentTopic topic(
      String name, KafkaFuture<TopicDescription> topic, KafkaFuture<Config> config) {
    try {
      return topic(
          get(topic), read("the settings of topic " + name, "DescribeConfigs on it", config));
    } catch (UnknownTopicOrPartitionException e) {
      return null;
    }
  }

  private static PresentTopic topic(TopicDescription topic, Config config) {
    SortedMap<String, String> own = new TreeMap<>();
    Map<String, String> inForce = new HashMap<>();
    for (ConfigEntry entry : config.entries()) {
      if (entry.value() != null) {
        inForce.put(entry.name(), entry.value());
        if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
          own.put(entry.name(), entry.value());
        }
      }
    }
    return new PresentTopic(
        topic.name(),
        topic.topicId(),
        topic.partitions().stream().map(partition -> partition.replicas().size()).toList(),
        own,
        inForce);
  }

  /** Whether a topic could have more replicas only because some of them move. */
  private static boolean mayMove(PresentTopic topic, @Nullable Map<String, WantedTopic> wanted) {
    if (wanted == null) {
      return !topic.hasReplicas(topic.replicas().get(0));
    }
    WantedTopic file = wanted.get(topic.name());
    return file != null && file.replicas() != null && !topic.hasReplicas(file.replicas());
  }

  /** With the numbers of replicas that the topics have when all moves have ended. */
  private SortedMap<String, PresentTopic> afterMoves(SortedMap<String, PresentTopic> topics) {
    Map<TopicPartition, PartitionReassignment> moves =
        read(
            "the replicas that move",
            DESCRIBE_CLUSTER,
            admin.listPartitionReassignments().reassignments());
    SortedMap<String, PresentTopic> after = new TreeMap<>(topics);
    after.replaceAll(
        (name, topic) -> {
          List<Integer> replicas = new ArrayList<>(topic.replicas());
          for (int partition = 0; partition < replicas.size(); partition++) {
            PartitionReassignment move = moves.get(new TopicPartition(name, partition));
            if (move != null) {
              replicas.set(partition, move.replicas().size() - move.removingReplicas().size());
            }
          }
          return new PresentTopic(name, topic.id(), replicas, topic.config(), topic.inForce());
        });
    return after;
  }

  /** Those of the users that have a password. */
  private Set<String> logins(List<String> names) {
    Set<String> users = new TreeSet<>();
    if (names.isEmpty()) {
      return users;
    }
    DescribeUserScramCredentialsResult described = admin.describeUserScramCredentials(names);
    names.stream().filter(name -> hasPassword(described.description(name))).forEach(users::add);
    return users;
  }

  private static boolean hasPassword(KafkaFuture<UserScramCredentialsDescription> user) {
    try {
      return read("the users", DESCRIBE_CLUSTER, user).credentialInfos().stream()
          .anyMatch(one -> one.mechanism() == ScramMechanism.SCRAM_SHA_512);
    } catch (ResourceNotFoundException e) {
      return false;
    }
  }

  /** Of single users; those of client ids, addresses and defaults are no part of files. */
  private Map<String, Map<String, Double>> quotas() {
    Map<String, Map<String, Double>> quotas = new TreeMap<>();
    ClientQuotaFilter users =
        ClientQuotaFilter.containsOnly(
            List.of(ClientQuotaFilterComponent.ofEntityType(ClientQuotaEntity.USER)));
    read(
            "the quotas",
            "DescribeConfigs on the cluster",
            admin.describeClientQuotas(users).entities())
        .forEach(
            (entity, values) -> {
              String user = entity.entries().get(ClientQuotaEntity.USER);
              if (user != null) {
                quotas.put(user, values);
              }
            });
    return quotas;
  }

  private @Nullable Set<AclBinding> acls() {
    try {
      return new HashSet<>(
          read("the ACLs", DESCRIBE_CLUSTER, admin.describeAcls(AclBindingFilter.ANY).values()));
    } catch (SecurityDisabledException e) {
      return null;
    }
  }
}
