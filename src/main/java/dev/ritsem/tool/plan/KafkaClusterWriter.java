package dev.ritsem.tool.plan;

import static dev.ritsem.tool.plan.AdminAnswers.get;

import dev.ritsem.client.Admin;
import dev.ritsem.client.admin.NewLink;
import dev.ritsem.client.admin.Reassignment;
import dev.ritsem.client.internal.diagnostics.ReplicationFactor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/** Changes a cluster through Kafka's protocol, or only lets it check the changes. */
public final class KafkaClusterWriter implements ClusterWriter {
  private static final CompletionStage<?> DONE = CompletableFuture.completedFuture(true);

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
  public CompletionStage<?> addPassword(String user, @Nullable String variable) {
    String missing = passwords.missing(user, variable);
    if (missing != null) {
      throw new UnacceptableCredentialException(missing);
    }
    if (checking) {
      return DONE;
    }
    return admin.setPassword(
        user, passwords.password(user, variable), Set.of(ScramMechanism.SCRAM_SHA_512));
  }

  @Override
  public CompletionStage<?> createTopic(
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
    return checking ? admin.validateTopic(created) : admin.createTopic(created);
  }

  @Override
  public CompletionStage<?> addPartitions(String topic, int total) {
    return checking ? admin.validatePartitions(topic, total) : admin.createPartitions(topic, total);
  }

  @Override
  public CompletionStage<?> setReplicas(String topic, int replicas) {
    List<Reassignment> after =
        ReplicationFactor.plan(
            get(admin.describeTopic(topic)),
            get(admin.listReassignments()),
            get(admin.describeCluster()).brokers(),
            replicas);
    return checking
        ? DONE
        : admin.reassignPartitions(after).thenAccept(KafkaClusterWriter::requireNone);
  }

  private static void requireNone(Map<TopicPartition, String> refused) {
    if (!refused.isEmpty()) {
      throw new InvalidReplicaAssignmentException(refused.values().iterator().next());
    }
  }

  @Override
  public CompletionStage<?> setConfig(String topic, Map<String, @Nullable String> values) {
    List<AlterConfigOp> operations = new ArrayList<>();
    values.forEach((name, value) ->
        operations.add(
            new AlterConfigOp(
                new ConfigEntry(name, value),
                value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET)));
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return checking
        ? admin.validateConfig(resource, operations)
        : admin.incrementalAlterConfig(resource, operations);
  }

  @Override
  public CompletionStage<?> setCompatibility(String subject, String level) {
    return checking ? DONE : schemas.setCompatibility(subject, level);
  }

  @Override
  public CompletionStage<?> registerSchema(NewSchema schema) {
    if (!checking) {
      return schemas.register(schema);
    }
    return schema.isCheckable() ? schemas.check(schema) : DONE;
  }

  @Override
  public CompletionStage<?> putConnector(String name, Map<String, String> config) {
    return checking ? connect.check(config) : connect.put(name, config);
  }

  @Override
  public CompletionStage<?> setConnectorState(String name, WantedConnector.State state) {
    return checking ? DONE : connect.setState(name, state);
  }

  @Override
  public CompletionStage<?> createLink(NewLink link) {
    return checking ? DONE : admin.createLink(link);
  }

  @Override
  public CompletionStage<?> setLinkPaused(String name, boolean isPaused) {
    if (checking) {
      return DONE;
    }
    return isPaused ? admin.pauseLink(name) : admin.resumeLink(name);
  }

  @Override
  public CompletionStage<?> setQuotas(String user, Map<String, @Nullable Double> quotas) {
    List<ClientQuotaAlteration.Op> operations = new ArrayList<>();
    quotas.forEach((name, value) -> operations.add(new ClientQuotaAlteration.Op(name, value)));
    ClientQuotaAlteration change =
        new ClientQuotaAlteration(
            new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user)), operations);
    return checking ? admin.validateClientQuotas(change) : admin.alterClientQuotas(change);
  }

  @Override
  public CompletionStage<?> addAcls(List<AclBinding> acls) {
    return checking ? DONE : admin.createAcls(acls);
  }

  @Override
  public CompletionStage<?> removeAcls(List<AclBinding> acls) {
    return checking ? DONE : admin.deleteAcls(acls.stream().map(AclBinding::toFilter).toList());
  }

  @Override
  public CompletionStage<?> deleteTopic(Uuid id) {
    return checking ? DONE : admin.deleteTopic(id);
  }
}
