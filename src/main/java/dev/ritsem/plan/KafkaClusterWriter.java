package dev.ritsem.plan;

import static dev.ritsem.plan.AdminAnswers.get;

import dev.ritsem.placement.PlacedPartition;
import dev.ritsem.placement.Placement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/** Changes a cluster through Kafka's protocol, or only lets it check the changes. */
public final class KafkaClusterWriter implements ClusterWriter {
  private static final int ITERATIONS = 8_192;
  private static final KafkaFuture<?> DONE = KafkaFuture.completedFuture(true);

  private final Admin admin;
  private final SchemaSubjects schemas;
  private final ConnectCluster connect;
  private final PasswordSource passwords;
  private final boolean checking;

  /**
   * @param checking whether nothing is to be changed
   */
  public KafkaClusterWriter(ClusterServices services, PasswordSource passwords, boolean checking) {
    this.admin = services.admin();
    this.schemas = services.schemas();
    this.connect = services.connect();
    this.passwords = passwords;
    this.checking = checking;
  }

  @Override
  public KafkaFuture<?> addPassword(String user, @Nullable String variable) {
    String missing = passwords.missing(user, variable);
    if (missing != null) {
      throw new UnacceptableCredentialException(missing);
    }
    if (checking) {
      return DONE;
    }
    ScramCredentialInfo login = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, ITERATIONS);
    return admin
        .alterUserScramCredentials(
            List.of(
                new UserScramCredentialUpsertion(user, login, passwords.password(user, variable))))
        .all();
  }

  @Override
  public KafkaFuture<?> createTopic(
      String topic,
      @Nullable Integer partitions,
      @Nullable Integer replicas,
      Map<String, String> config) {
    NewTopic created =
        new NewTopic(
                topic,
                Optional.ofNullable(partitions),
                Optional.ofNullable(replicas).map(Integer::shortValue))
            .configs(config);
    return admin
        .createTopics(List.of(created), new CreateTopicsOptions().validateOnly(checking))
        .all();
  }

  @Override
  public KafkaFuture<?> addPartitions(String topic, int total) {
    return admin
        .createPartitions(
            Map.of(topic, NewPartitions.increaseTo(total)),
            new CreatePartitionsOptions().validateOnly(checking))
        .all();
  }

  @Override
  public KafkaFuture<?> setReplicas(String topic, int replicas) {
    TopicDescription description =
        Objects.requireNonNull(
            get(admin.describeTopics(List.of(topic)).allTopicNames()).get(topic));
    Map<TopicPartition, PartitionReassignment> moves =
        get(admin.listPartitionReassignments().reassignments());
    Collection<Node> nodes = get(admin.describeCluster().nodes());
    Placement placement =
        new Placement(
            nodes.stream()
                .sorted(Comparator.comparingInt(Node::id))
                .map(node -> new Placement.Broker(node.id(), node.rack(), true, true))
                .toList(),
            Placement.FIRST);
    Map<TopicPartitionInfo, PlacedPartition> placed = new LinkedHashMap<>();
    for (TopicPartitionInfo partition : description.partitions()) {
      List<Integer> ids = new ArrayList<>(ids(partition.replicas()));
      PartitionReassignment move = moves.get(new TopicPartition(topic, partition.partition()));
      if (move != null) {
        ids.removeAll(move.removingReplicas());
      }
      placed.put(partition, placement.add(ids));
    }
    Map<TopicPartition, Optional<NewPartitionReassignment>> after = new HashMap<>();
    placed.forEach(
        (partition, planned) -> {
          if (planned.size() != replicas) {
            int leader = Objects.requireNonNullElse(partition.leader(), Node.noNode()).id();
            if (!placement.resize(planned, ids(partition.isr()), leader, replicas)) {
              throw new InvalidReplicationFactorException(
                  "%d replicas need as many brokers, and %d run".formatted(replicas, nodes.size()));
            }
            after.put(
                new TopicPartition(topic, partition.partition()),
                Optional.of(new NewPartitionReassignment(planned.ids())));
          }
        });
    return checking ? DONE : admin.alterPartitionReassignments(after).all();
  }

  private static List<Integer> ids(List<Node> nodes) {
    return nodes.stream().map(Node::id).toList();
  }

  @Override
  public KafkaFuture<?> setConfig(String topic, Map<String, @Nullable String> values) {
    List<AlterConfigOp> operations = new ArrayList<>();
    values.forEach(
        (name, value) ->
            operations.add(
                new AlterConfigOp(
                    new ConfigEntry(name, value),
                    value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET)));
    return admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), operations),
            new AlterConfigsOptions().validateOnly(checking))
        .all();
  }

  @Override
  public KafkaFuture<?> setCompatibility(String subject, String level) {
    return checking ? DONE : schemas.setCompatibility(subject, level);
  }

  @Override
  public KafkaFuture<?> registerSchema(NewSchema schema) {
    if (!checking) {
      return schemas.register(schema);
    }
    return schema.isCheckable() ? schemas.check(schema) : DONE;
  }

  @Override
  public KafkaFuture<?> putConnector(String name, Map<String, String> config) {
    return checking ? connect.check(config) : connect.put(name, config);
  }

  @Override
  public KafkaFuture<?> setConnectorState(String name, WantedConnector.State state) {
    return checking ? DONE : connect.setState(name, state);
  }

  @Override
  public KafkaFuture<?> setQuotas(String user, Map<String, @Nullable Double> quotas) {
    List<ClientQuotaAlteration.Op> operations = new ArrayList<>();
    quotas.forEach((name, value) -> operations.add(new ClientQuotaAlteration.Op(name, value)));
    return admin
        .alterClientQuotas(
            List.of(
                new ClientQuotaAlteration(
                    new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user)), operations)),
            new AlterClientQuotasOptions().validateOnly(checking))
        .all();
  }

  @Override
  public KafkaFuture<?> addAcls(List<AclBinding> acls) {
    return checking ? DONE : admin.createAcls(acls).all();
  }

  @Override
  public KafkaFuture<?> removeAcls(List<AclBinding> acls) {
    return checking
        ? DONE
        : admin.deleteAcls(acls.stream().map(AclBinding::toFilter).toList()).all();
  }

  @Override
  public KafkaFuture<?> deleteTopic(Uuid id) {
    return checking ? DONE : admin.deleteTopics(TopicCollection.ofTopicIds(List.of(id))).all();
  }
}
