package dev.ritsem.tool.plan;

import java.util.Collections;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/** Reads a KafkaTopic or KafkaUser. */
final class ResourceReader {
  private static final String TLS = "tls";
  private static final String TLS_EXTERNAL = "tls-external";
  private static final String SCRAM = "scram-sha-512";

  /** Annotations that tell Strimzi's operator to leave a topic alone. */
  private static final Map<String, String> LEFT_ALONE =
      Map.of("strimzi.io/managed", "false", "strimzi.io/pause-reconciliation", "true");

  private ResourceReader() {}

  static WantedTopic topic(YamlObject document) {
    YamlObject spec = spec(document);
    String name = name(document, spec, "topicName");
    try {
      Topic.validate(name);
    } catch (InvalidTopicException e) {
      throw spec.has("topicName")
          ? spec.problem("topicName", "is not a valid topic name: " + e.getMessage())
          : document.problem("metadata", "has no valid topic name: " + e.getMessage());
    }
    Integer partitions = spec.integer("partitions", 1, Integer.MAX_VALUE);
    Integer replicas = spec.integer("replicas", 1, Short.MAX_VALUE);
    YamlObject config = spec.object("config");
    spec.rejectOthers();
    return new WantedTopic(
        name,
        !isLeftAlone(document),
        partitions,
        replicas,
        config == null ? null : config(config),
        document.place());
  }

  private static SortedMap<String, WantedValue> config(YamlObject config) {
    SortedMap<String, WantedValue> values = new TreeMap<>();
    for (String name : config.names()) {
      values.put(name, new WantedValue(config.listed(name), config.place(name)));
    }
    return values;
  }

  static WantedUser user(YamlObject document) {
    YamlObject spec = spec(document);
    String plain = name(document, spec, "userName");
    YamlObject authentication = spec.object("authentication");
    String type = null;
    String variable = null;
    if (authentication != null) {
      authentication.required("type");
      type = authentication.word("type", Set.of(SCRAM, TLS, TLS_EXTERNAL));
      variable = SCRAM.equals(type) ? variable(authentication) : null;
      authentication.rejectOthers();
    }
    boolean certificate = TLS.equals(type) || TLS_EXTERNAL.equals(type);
    String name = certificate ? "CN=" + plain : plain;
    YamlObject quotas = spec.object("quotas");
    YamlObject authorization = spec.object("authorization");
    // What Strimzi's Secret looks like.
    spec.rejectOthers("template");
    return new WantedUser(
        name,
        SCRAM.equals(type),
        variable,
        quotas == null ? null : quotas(quotas),
        authorization == null ? null : acls(authorization, "User:" + name),
        document.place());
  }

  /** A Secret of Kubernetes is an environment variable here: my-secret and password are one. */
  private static @Nullable String variable(YamlObject authentication) {
    YamlObject password = authentication.object("password");
    if (password == null) {
      return null;
    }
    YamlObject source = password.object("valueFrom");
    YamlObject secret = source == null ? null : source.object("secretKeyRef");
    if (source == null || secret == null) {
      throw password.problem(
          "valueFrom", "must have a secretKeyRef; passwords do not belong in files");
    }
    String variable = secret.required("name") + "_" + secret.required("key");
    secret.rejectOthers("optional");
    source.rejectOthers();
    password.rejectOthers();
    return variable.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
  }

  private static SortedMap<String, Double> quotas(YamlObject quotas) {
    SortedMap<String, Double> values = new TreeMap<>();
    QuotaNames.inKafka()
        .forEach((field, name) -> {
          if (quotas.has(field)) {
            values.put(name, quotas.amount(field));
          }
        });
    quotas.rejectOthers();
    return values;
  }

  private static Set<AclBinding> acls(YamlObject authorization, String principal) {
    authorization.required("type");
    authorization.word("type", Set.of("simple"));
    Set<AclBinding> acls = new HashSet<>();
    authorization.objects("acls").forEach(rule -> acls.addAll(AclRule.read(rule, principal)));
    authorization.rejectOthers();
    return Collections.unmodifiableSet(acls);
  }

  static YamlObject spec(YamlObject document) {
    YamlObject spec = document.object("spec");
    if (spec == null) {
      throw document.problem("spec", "is missing");
    }
    document.rejectOthers("apiVersion", "kind", "metadata", "status");
    return spec;
  }

  /** That of the document, or the one for names that Kubernetes does not allow. */
  static String name(YamlObject document, YamlObject spec, String field) {
    YamlObject metadata = document.object("metadata");
    if (metadata == null) {
      throw document.problem("metadata", "is missing");
    }
    String name = metadata.required("name");
    String other = spec.text(field);
    return other == null ? name : other;
  }

  private static boolean isLeftAlone(YamlObject document) {
    YamlObject metadata = document.object("metadata");
    YamlObject annotations = metadata == null ? null : metadata.object("annotations");
    return annotations != null
        && LEFT_ALONE.entrySet().stream()
            .anyMatch(mark -> mark.getValue().equals(annotations.text(mark.getKey())));
  }
}
