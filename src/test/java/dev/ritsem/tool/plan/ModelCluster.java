package dev.ritsem.tool.plan;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.client.admin.NewLink;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.Nullable;

/** A cluster in memory, which makes the changes of a plan. */
final class ModelCluster implements ClusterWriter {
  static final Map<String, String> DEFAULTS =
      Map.of("retention.ms", "604800000", "retention.bytes", "-1", "cleanup.policy", "delete");

  private final TreeMap<String, PresentTopic> topics;
  private final Set<String> logins;
  private final Map<String, Map<String, Double>> quotas = new TreeMap<>();
  private final Set<AclBinding> acls;
  private final Map<String, PresentSubject> subjects = new TreeMap<>();
  private final Map<String, PresentConnector> connectors = new TreeMap<>();

  ModelCluster(PresentCluster start) {
    this.topics = new TreeMap<>(start.topics());
    this.logins = new HashSet<>(start.logins());
    start.quotas().forEach((user, values) -> quotas.put(user, new TreeMap<>(values)));
    this.acls = new HashSet<>(Objects.requireNonNull(start.acls()));
  }

  PresentCluster present() {
    return new PresentCluster(topics, logins, quotas, acls, subjects, connectors, Map.of());
  }

  static PresentTopic topic(String name, int partitions, int replicas, Map<String, String> config) {
    Map<String, String> inForce = new HashMap<>(DEFAULTS);
    inForce.putAll(config);
    return new PresentTopic(
        name, id(name), Collections.nCopies(partitions, replicas), new TreeMap<>(config), inForce);
  }

  void make(Change change) {
    if (!change.command().apply(this).toCompletableFuture().isDone()) {
      throw new IllegalStateException(change.title() + " is not made");
    }
  }

  private static Uuid id(String name) {
    return new Uuid(1, name.hashCode());
  }

  private PresentTopic get(String topic) {
    return Objects.requireNonNull(topics.get(topic), topic);
  }

  @Override
  public CompletionStage<?> addPassword(String user, @Nullable String variable) {
    if (!logins.add(user)) {
      throw new IllegalStateException("the password of " + user + " would change");
    }
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<?> createTopic(
      String topic,
      @Nullable Integer partitions,
      @Nullable Integer replicas,
      Map<String, String> config) {
    PresentTopic created =
        topic(
            topic,
            Objects.requireNonNullElse(partitions, 1),
            Objects.requireNonNullElse(replicas, 1),
            config);
    if (topics.putIfAbsent(topic, created) != null) {
      throw new IllegalStateException(topic + " exists");
    }
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<?> addPartitions(String topic, int total) {
    PresentTopic old = get(topic);
    List<Integer> replicas = new ArrayList<>(old.replicas());
    if (replicas.size() >= total) {
      throw new IllegalStateException(topic + " has more partitions");
    }
    while (replicas.size() < total) {
      replicas.add(replicas.get(0));
    }
    topics.put(topic, new PresentTopic(topic, old.id(), replicas, old.config(), old.inForce()));
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<?> setReplicas(String topic, int replicas) {
    topics.put(topic, topic(topic, get(topic).partitions(), replicas, get(topic).config()));
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<?> setConfig(String topic, Map<String, @Nullable String> values) {
    PresentTopic old = get(topic);
    Map<String, String> config = new TreeMap<>(old.config());
    values.forEach((name, value) -> {
      if (value == null) {
        config.remove(name);
      } else {
        config.put(name, value);
      }
    });
    PresentTopic changed = topic(topic, 1, 1, config);
    topics.put(
        topic,
        new PresentTopic(topic, old.id(), old.replicas(), changed.config(), changed.inForce()));
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<?> setCompatibility(String subject, String level) {
    PresentSubject old = subjects.getOrDefault(subject, PresentSubject.NONE);
    subjects.put(subject, new PresentSubject(old.exists(), old.registered(), level));
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<?> registerSchema(NewSchema schema) {
    WantedVersion version = schema.version();
    for (JsonNode reference : version.body().path("references")) {
      if (!subjects.getOrDefault(version.subjectOf(reference), PresentSubject.NONE).exists()) {
        throw new IllegalStateException(version + " is registered before those that it uses");
      }
    }
    PresentSubject old = subjects.getOrDefault(version.subject(), PresentSubject.NONE);
    subjects.put(
        version.subject(), new PresentSubject(true, old.registered() + 1, old.compatibility()));
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<?> putConnector(String name, Map<String, String> config) {
    PresentConnector old = connectors.get(name);
    connectors.put(
        name,
        new PresentConnector(
            new TreeMap<>(config), old == null ? WantedConnector.State.RUNNING : old.state()));
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<?> setConnectorState(String name, WantedConnector.State state) {
    connectors.put(
        name, new PresentConnector(Objects.requireNonNull(connectors.get(name)).config(), state));
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<?> setQuotas(String user, Map<String, @Nullable Double> values) {
    Map<String, Double> own = quotas.computeIfAbsent(user, first -> new TreeMap<>());
    values.forEach((name, value) -> {
      if (value == null) {
        own.remove(name);
      } else {
        own.put(name, value);
      }
    });
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<?> addAcls(List<AclBinding> added) {
    acls.addAll(added);
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<?> removeAcls(List<AclBinding> removed) {
    removed.forEach(acls::remove);
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<?> deleteTopic(Uuid id) {
    if (!topics.values().removeIf(topic -> topic.id().equals(id))) {
      throw new IllegalStateException("there is no topic " + id);
    }
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public CompletionStage<?> createLink(NewLink link) {
    throw new AssertionError("no generated file has a link");
  }

  @Override
  public CompletionStage<?> setLinkPaused(String name, boolean isPaused) {
    throw new AssertionError("no generated file has a link");
  }
}
