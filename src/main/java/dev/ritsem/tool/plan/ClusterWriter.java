package dev.ritsem.tool.plan;

import dev.ritsem.client.admin.NewLink;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a plan can make. Each can be repeated. It is begun at once, and may fail at once
 * too.
 */
interface ClusterWriter {
  /**
   * Gives a user a password for SCRAM-SHA-512.
   *
   * @param variable the environment variable that has it; null for a generated one
   */
  CompletionStage<?> addPassword(String user, @Nullable String variable);

  /**
   * Creates a topic.
   *
   * @param partitions null for the cluster's default; likewise {@code replicas}
   */
  CompletionStage<?> createTopic(
      String topic,
      @Nullable Integer partitions,
      @Nullable Integer replicas,
      Map<String, String> config);

  /** Adds partitions until there are so many. */
  CompletionStage<?> addPartitions(String topic, int total);

  /** Gives each partition so many replicas. */
  CompletionStage<?> setReplicas(String topic, int replicas);

  /** Sets values of a topic; null resets one to its default. */
  CompletionStage<?> setConfig(String topic, Map<String, @Nullable String> values);

  /** Sets what new schemas of a subject must fit. */
  CompletionStage<?> setCompatibility(String subject, String level);

  CompletionStage<?> registerSchema(NewSchema schema);

  /** Creates a connector, or gives it these settings instead of its own. */
  CompletionStage<?> putConnector(String name, Map<String, String> config);

  CompletionStage<?> setConnectorState(String name, WantedConnector.State state);

  CompletionStage<?> createLink(NewLink link);

  CompletionStage<?> setLinkPaused(String name, boolean isPaused);

  /** Sets quotas of a user; null removes one. */
  CompletionStage<?> setQuotas(String user, Map<String, @Nullable Double> quotas);

  CompletionStage<?> addAcls(List<AclBinding> acls);

  CompletionStage<?> removeAcls(List<AclBinding> acls);

  /** Deletes this topic, and not a new one with its name. */
  CompletionStage<?> deleteTopic(Uuid id);
}
