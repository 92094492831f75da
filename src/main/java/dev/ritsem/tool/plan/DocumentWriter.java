package dev.ritsem.tool.plan;

import dev.ritsem.base.Sha256;
import dev.ritsem.client.admin.LinkDescription;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;

/** Writes what a cluster has as documents. {@link ClusterFiles} reads them without a difference. */
public final class DocumentWriter {
  private static final String API = "kafka.strimzi.io/v1";
  private static final String USER = "User:";

  /** Whose existence shows that the cluster is used by Kafka Connect. */
  private static final String CONNECT_TOPIC = "connect-status";

  private static final String CERTIFICATE = "CN=";

  /** Names that Kubernetes allows, which are also the names of files. */
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?");

  private static final int NAME_LENGTH_MAX = 200;
  private static final int DIGEST_LENGTH = 8;
  private static final Pattern WHOLE_NUMBER = Pattern.compile("-?(0|[1-9]\\d{0,17})");

  private final PresentCluster cluster;
  private final SortedMap<String, String> documents = new TreeMap<>();
  private final List<String> notices = new ArrayList<>();
  private final Yaml yaml;

  private DocumentWriter(PresentCluster cluster) {
    this.cluster = cluster;
    DumperOptions options = new DumperOptions();
    options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
    options.setSplitLines(false);
    this.yaml =
        new Yaml(
            new Representer(options) {
              @Override
              protected Node representScalar(Tag tag, String value, ScalarStyle style) {
                return super.representScalar(
                    tag, value, value.contains("\n") ? ScalarStyle.LITERAL : style);
              }
            },
            options);
  }

  /**
   * The documents of a cluster.
   *
   * @param documents by the name of a file for each, such as {@code topics/rides.yaml}
   * @param notices what the documents do not have
   */
  public record Documents(SortedMap<String, String> documents, List<String> notices) {}

  /**
   * Writes all documents.
   *
   * @param schemas by subject, as {@link SchemaSubjects#specs} has them
   */
  public static Documents write(PresentCluster cluster, Map<String, Map<String, Object>> schemas) {
    DocumentWriter writer = new DocumentWriter(cluster);
    writer.topics();
    writer.users();
    writer.connectors();
    writer.links();
    schemas.forEach(writer::schema);
    return new Documents(writer.documents, writer.notices);
  }

  private void topics() {
    List<String> left = new ArrayList<>();
    for (PresentTopic topic : cluster.topics().values()) {
      if (topic.isMirror()) {
        continue;
      }
      if (!TopicComparison.isProtected(topic.name())) {
        topic(topic);
      } else if (!TopicComparison.isInternal(topic.name())) {
        left.add(topic.name());
      }
    }
    if (!left.isEmpty()) {
      notices.add(
          "Omitted, because applications create them automatically: " + String.join(", ", left));
    }
  }

  private void topic(PresentTopic topic) {
    Map<String, Object> spec = new LinkedHashMap<>();
    spec.put("partitions", topic.partitions());
    if (topic.hasReplicas(topic.replicas().get(0))) {
      spec.put("replicas", topic.replicas().get(0));
    }
    if (!topic.config().isEmpty()) {
      Map<String, Object> config = new LinkedHashMap<>();
      topic.config().forEach((name, value) -> config.put(name, value(value)));
      spec.put("config", config);
    }
    add("topics/", "KafkaTopic", topic.name(), "topicName", spec);
  }

  private static Object value(String text) {
    if (WHOLE_NUMBER.matcher(text).matches()) {
      return Long.valueOf(text);
    }
    return text.equals("true") || text.equals("false") ? Boolean.valueOf(text) : text;
  }

  private void users() {
    Map<String, Set<AclBinding>> acls =
        cluster.acls() == null
            ? Map.of()
            : cluster.acls().stream()
                .collect(Collectors.groupingBy(acl -> acl.entry().principal(), Collectors.toSet()));
    Set<String> users = new TreeSet<>(cluster.logins());
    users.addAll(cluster.quotas().keySet());
    acls.keySet().stream()
        .sorted()
        .forEach(principal -> {
          if (principal.startsWith(USER)) {
            users.add(principal.substring(USER.length()));
          } else {
            notices.add("Omitted: the ACLs of %s, which is not a user".formatted(principal));
          }
        });
    users.forEach(user -> user(user, acls.getOrDefault(USER + user, Set.of())));
  }

  private void user(String user, Set<AclBinding> acls) {
    Map<String, Object> spec = new LinkedHashMap<>();
    String name = user;
    if (cluster.logins().contains(user)) {
      spec.put("authentication", Map.of("type", "scram-sha-512"));
    } else if (user.startsWith(CERTIFICATE) && user.indexOf(',') < 0) {
      spec.put("authentication", Map.of("type", "tls-external"));
      name = user.substring(CERTIFICATE.length());
    }
    Map<String, Double> present = cluster.quotas().getOrDefault(user, Map.of());
    Map<String, Object> quotas = new LinkedHashMap<>();
    QuotaNames.inKafka()
        .forEach((field, key) -> {
          Double value = present.get(key);
          if (value != null) {
            quotas.put(field, number(value));
          }
        });
    if (!quotas.isEmpty()) {
      spec.put("quotas", quotas);
    }
    if (!acls.isEmpty()) {
      Map<String, Object> authorization = new LinkedHashMap<>();
      authorization.put("type", "simple");
      authorization.put("acls", AclRule.write(acls));
      spec.put("authorization", authorization);
    }
    add("users/", "KafkaUser", name, "userName", spec);
  }

  private void connectors() {
    Map<String, PresentConnector> connectors = cluster.connectors();
    if (connectors == null) {
      if (cluster.topics().containsKey(CONNECT_TOPIC)) {
        notices.add(
            "Omitted: connectors, because no Kafka Connect worker is reachable (--worker URL)");
      }
      return;
    }
    connectors.forEach((name, connector) -> {
      ConnectorDocument.Written written = ConnectorDocument.write(connector);
      add("connectors/", ConnectorDocument.KIND, name, ConnectorDocument.NAME, written.spec());
      if (!written.secrets().isEmpty()) {
        notices.add(
            "Omitted from connector %s: %s".formatted(name, String.join(", ", written.secrets())));
      }
    });
  }

  /** A link stands for its mirror topics. */
  private void links() {
    Objects.requireNonNullElse(cluster.links(), Map.<String, LinkDescription>of())
        .forEach((name, link) -> {
          if (link.state() != LinkDescription.State.PROMOTED) {
            Map<String, Object> spec = LinkDocument.write(link.link());
            spec.put("state", LinksComparison.state(link.state() == LinkDescription.State.PAUSED));
            add("links/", LinkDocument.KIND, name, LinkDocument.NAME, spec);
          }
        });
  }

  private void schema(String subject, Map<String, Object> spec) {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("apiVersion", SubjectDocument.API + "v1");
    document.put("kind", SubjectDocument.KIND);
    document.put("metadata", Map.of("name", subject));
    document.put("spec", spec);
    documents.put("schemas/" + allowed(subject) + ".yaml", yaml.dump(document));
  }

  /** In plain digits, which all readers understand alike. */
  private static Number number(double value) {
    BigDecimal exact = new BigDecimal(BigDecimal.valueOf(value).toPlainString());
    return value % 1 == 0 ? exact.toBigInteger() : exact;
  }

  private void add(
      String directory, String kind, String name, String nameField, Map<String, Object> spec) {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("apiVersion", kind.equals(LinkDocument.KIND) ? LinkDocument.API + "v1" : API);
    document.put("kind", kind);
    String allowed = allowed(name);
    document.put("metadata", Map.of("name", allowed));
    Map<String, Object> whole = new LinkedHashMap<>();
    if (!allowed.equals(name)) {
      whole.put(nameField, name);
    }
    whole.putAll(spec);
    document.put("spec", whole);
    documents.put(directory + allowed + ".yaml", yaml.dump(document));
  }

  /** The name itself, or one that no other name leads to. */
  private static String allowed(String name) {
    if (NAME.matcher(name).matches()) {
      return name;
    }
    String readable =
        name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-").replaceAll("^-|-$", "");
    return "%s-%s"
        .formatted(
            readable.substring(0, Math.min(NAME_LENGTH_MAX, readable.length())), digest(name))
        .replaceAll("^-", "");
  }

  private static String digest(String name) {
    byte[] digest = Sha256.of(name);
    return HexFormat.of().formatHex(digest).substring(0, DIGEST_LENGTH);
  }
}
