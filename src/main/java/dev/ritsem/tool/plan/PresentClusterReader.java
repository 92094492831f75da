package dev.ritsem.tool.plan;

import static dev.ritsem.tool.plan.AdminAnswers.get;
import static dev.ritsem.tool.plan.AdminAnswers.read;

import dev.ritsem.client.Admin;
import dev.ritsem.client.admin.LinkDescription;
import dev.ritsem.wire.calls.LinkConfigs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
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
        logins(admin.listUsers()),
        quotas(),
        acls(),
        Map.of(),
        connect.present(),
        links());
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
        logins(
            admin.describeUsers(
                users.stream().filter(WantedUser::login).map(WantedUser::name).toList())),
        users.stream().anyMatch(user -> user.quotas() != null) ? quotas() : Map.of(),
        users.stream().anyMatch(user -> user.acls() != null) ? acls() : Set.of(),
        subjects(wanted.schemas()),
        wanted.connectors().isEmpty() ? Map.of() : connect.present(),
        wanted.links().isEmpty() ? Map.of() : links());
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

  private @Nullable Map<String, LinkDescription> links() {
    try {
      Map<String, LinkDescription> links = new TreeMap<>();
      read("the links", "DescribeConfigs on the cluster", admin.describeLinks())
          .forEach(one -> links.put(one.link().name(), one));
      return links;
    } catch (UnsupportedVersionException e) {
      return null;
    }
  }

  private Set<String> topicNames() {
    return get(admin.listTopics()).stream().map(TopicListing::name).collect(Collectors.toSet());
  }

  /** Topics that are deleted meanwhile are missing. */
  private SortedMap<String, PresentTopic> topics(
      Set<String> names, @Nullable Map<String, WantedTopic> wanted) {
    SortedMap<String, PresentTopic> topics = new TreeMap<>();
    List<String> all = List.copyOf(names);
    for (int from = 0; from < all.size(); from += BATCH) {
      List<String> some = all.subList(from, Math.min(all.size(), from + BATCH));
      CompletionStage<List<TopicDescription>> described = admin.describeTopics(some);
      Map<String, Config> configs = configs(some);
      for (TopicDescription topic : get(described)) {
        Config config = configs.get(topic.name());
        if (config != null) {
          topics.put(topic.name(), topic(topic, config));
        }
      }
    }
    boolean moving = topics.values().stream().anyMatch(topic -> mayMove(topic, wanted));
    return moving ? afterMoves(topics) : topics;
  }

  private Map<String, Config> configs(List<String> topics) {
    try {
      return get(admin.describeTopicConfigs(topics));
    } catch (AuthorizationException refused) {
      // One by one, so that the error names the topic.
      topics.forEach(name ->
          read(
              "the settings of topic " + name,
              "DescribeConfigs on it",
              admin.describeTopicConfigs(List.of(name))));
      throw refused;
    }
  }

  private static PresentTopic topic(TopicDescription topic, Config config) {
    SortedMap<String, String> own = new TreeMap<>();
    Map<String, String> inForce = new HashMap<>();
    for (ConfigEntry entry : config.entries()) {
      if (entry.value() != null) {
        inForce.put(entry.name(), entry.value());
        if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
            && !LinkConfigs.ALL.contains(entry.name())) {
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
    Map<TopicPartition, Integer> moves = new HashMap<>();
    read("the partition reassignments", DESCRIBE_CLUSTER, admin.listReassignments())
        .forEach(move -> moves.put(move.partition(), move.after().size()));
    SortedMap<String, PresentTopic> after = new TreeMap<>(topics);
    after.replaceAll((name, topic) -> {
      List<Integer> replicas = new ArrayList<>(topic.replicas());
      for (int partition = 0; partition < replicas.size(); partition++) {
        replicas.set(
            partition,
            moves.getOrDefault(new TopicPartition(name, partition), replicas.get(partition)));
      }
      return new PresentTopic(name, topic.id(), replicas, topic.config(), topic.inForce());
    });
    return after;
  }

  /** The names of the users that have a password. */
  private static Set<String> logins(CompletionStage<SortedMap<String, Set<ScramMechanism>>> users) {
    SortedMap<String, Set<ScramMechanism>> known = read("the users", DESCRIBE_CLUSTER, users);
    known.values().removeIf(mechanisms -> !mechanisms.contains(ScramMechanism.SCRAM_SHA_512));
    return known.keySet();
  }

  /**
   * The quotas of single users; those of client ids, addresses and defaults are no part of files.
   */
  private Map<String, Map<String, Double>> quotas() {
    Map<String, Map<String, Double>> quotas = new TreeMap<>();
    ClientQuotaFilter users =
        ClientQuotaFilter.containsOnly(
            List.of(ClientQuotaFilterComponent.ofEntityType(ClientQuotaEntity.USER)));
    read("the quotas", "DescribeConfigs on the cluster", admin.describeClientQuotas(users))
        .forEach((entity, values) -> {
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
          read("the ACLs", DESCRIBE_CLUSTER, admin.describeAcls(AclBindingFilter.ANY)));
    } catch (SecurityDisabledException e) {
      return null;
    }
  }
}
