package dev.ritsem.plan;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.KafkaFuture;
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
  KafkaFuture<?> addPassword(String user, @Nullable String variable);

  /**
   * Creates a topic.
   *
   * @param partitions null for the cluster's default; likewise {@code replicas}
   */
  KafkaFuture<?> createTopic(
      String topic,
      @Nullable Integer partitions,
      @Nullable Integer replicas,
      Map<String, String> config);

  /** Adds partitions until there are so many. */
  KafkaFuture<?> addPartitions(String topic, int total);

  /** Gives each partition so many replicas. */
  KafkaFuture<?> setReplicas(String topic, int replicas);

  /** Sets values of a topic; null resets one to its default. */
  KafkaFuture<?> setConfig(String topic, Map<String, @Nullable String> values);

  /** Sets what new schemas of a subject must fit. */
  KafkaFuture<?> setCompatibility(String subject, String level);

  KafkaFuture<?> registerSchema(NewSchema schema);

  /** Creates a connector, or gives it these settings instead of its own. */
  KafkaFuture<?> putConnector(String name, Map<String, String> config);

  KafkaFuture<?> setConnectorState(String name, WantedConnector.State state);

  /** Sets quotas of a user; null removes one. */
  KafkaFuture<?> setQuotas(String user, Map<String, @Nullable Double> quotas);

  KafkaFuture<?> addAcls(List<AclBinding> acls);

  KafkaFuture<?> removeAcls(List<AclBinding> acls);

  /** Deletes this topic, and not a new one with its name. */
  KafkaFuture<?> deleteTopic(Uuid id);
}
