package dev.ritsem.tool.plan;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.internals.CidrUtils;

/** A member of {@code spec.authorization.acls}: several ACLs that differ in the operation. */
final class AclRule {
  private static final String ANY_HOST = "*";

  private static final Map<String, ResourceType> TYPES =
      new TreeMap<>(
          Map.of(
              "topic", ResourceType.TOPIC,
              "group", ResourceType.GROUP,
              "cluster", ResourceType.CLUSTER,
              "transactionalId", ResourceType.TRANSACTIONAL_ID,
              "delegationToken", ResourceType.DELEGATION_TOKEN,
              "user", ResourceType.USER));

  private static final Map<String, AclOperation> OPERATIONS =
      Arrays.stream(AclOperation.values())
          .filter(one -> one != AclOperation.UNKNOWN && one != AclOperation.ANY)
          .collect(Collectors.toMap(AclRule::name, one -> one, (a, b) -> a, TreeMap::new));

  private AclRule() {}

  /** As in files: DescribeConfigs. */
  private static String name(AclOperation operation) {
    return Arrays.stream(operation.name().split("_", -1))
        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
        .collect(Collectors.joining());
  }

  /** The ACLs of a rule. */
  static List<AclBinding> read(YamlObject rule, String principal) {
    ResourcePattern pattern = pattern(rule);
    String permission = rule.word("type", Set.of("allow", "deny"));
    String host = Objects.requireNonNullElse(rule.text("host"), ANY_HOST);
    checkHost(rule, host);
    List<String> operations = new ArrayList<>(rule.texts("operations"));
    // The form of v1beta2 and before.
    String single = rule.text("operation");
    if (single != null) {
      operations.add(single);
    }
    rule.rejectOthers();
    if (operations.isEmpty()) {
      throw rule.problem("operations", "is missing");
    }
    return operations.stream()
        .map(operation ->
            new AclBinding(
                pattern,
                new AccessControlEntry(
                    principal,
                    host,
                    operation(rule, operation),
                    "deny".equals(permission) ? AclPermissionType.DENY : AclPermissionType.ALLOW)))
        .toList();
  }

  /** Brokers know clients by their address: another host would never be one. */
  private static void checkHost(YamlObject rule, String host) {
    if (!host.equals(ANY_HOST)) {
      try {
        CidrUtils.validate(host.indexOf('/') < 0 ? host + "/0" : host);
      } catch (IllegalArgumentException e) {
        throw rule.problem(
            "host",
            "is '%s', but must be *, an address, or a range such as 10.1.0.0/16".formatted(host));
      }
    }
  }

  private static AclOperation operation(YamlObject rule, String name) {
    AclOperation operation = OPERATIONS.get(name);
    if (operation == null) {
      throw rule.problem(
          "operations",
          "contains '%s'; valid values are %s"
              .formatted(name, String.join(", ", OPERATIONS.keySet())));
    }
    return operation;
  }

  private static ResourcePattern pattern(YamlObject rule) {
    YamlObject resource = rule.object("resource");
    if (resource == null) {
      throw rule.problem("resource", "is missing");
    }
    resource.required("type");
    ResourceType type = TYPES.get(resource.word("type", TYPES.keySet()));
    PatternType form =
        "prefix".equals(resource.word("patternType", Set.of("literal", "prefix")))
            ? PatternType.PREFIXED
            : PatternType.LITERAL;
    String name = type == ResourceType.CLUSTER ? Resource.CLUSTER_NAME : resource.required("name");
    resource.rejectOthers("name");
    return new ResourcePattern(type, name, form);
  }

  /** The rules with these ACLs, in a fixed order. */
  static List<Map<String, Object>> write(Set<AclBinding> acls) {
    Map<String, List<AclBinding>> alike =
        acls.stream()
            .collect(
                Collectors.groupingBy(
                    acl ->
                        "%s %s %s"
                            .formatted(
                                acl.entry().permissionType(), resource(acl), acl.entry().host()),
                    TreeMap::new,
                    Collectors.toList()));
    return alike.values().stream()
        .map(some -> {
          Map<String, Object> rule = withoutOperations(some.get(0));
          rule.put(
              "operations",
              some.stream().map(acl -> name(acl.entry().operation())).sorted().toList());
          return rule;
        })
        .toList();
  }

  private static Map<String, Object> withoutOperations(AclBinding acl) {
    Map<String, Object> rule = new LinkedHashMap<>();
    if (acl.entry().permissionType() == AclPermissionType.DENY) {
      rule.put("type", "deny");
    }
    Map<String, Object> resource = new LinkedHashMap<>();
    resource.put("type", type(acl));
    if (acl.pattern().resourceType() != ResourceType.CLUSTER) {
      resource.put("name", acl.pattern().name());
      resource.put(
          "patternType",
          acl.pattern().patternType() == PatternType.PREFIXED ? "prefix" : "literal");
    }
    rule.put("resource", resource);
    if (!acl.entry().host().equals(ANY_HOST)) {
      rule.put("host", acl.entry().host());
    }
    return rule;
  }

  private static String type(AclBinding acl) {
    return TYPES.entrySet().stream()
        .filter(type -> type.getValue() == acl.pattern().resourceType())
        .findFirst()
        .orElseThrow()
        .getKey();
  }

  private static String resource(AclBinding acl) {
    return acl.pattern().resourceType() == ResourceType.CLUSTER
        ? "the cluster"
        : "%s %s%s"
            .formatted(
                type(acl),
                acl.pattern().name(),
                acl.pattern().patternType() == PatternType.PREFIXED ? "*" : "");
  }

  /** For example {@code allow Read on topic rides}. */
  static String text(AclBinding acl) {
    AccessControlEntry entry = acl.entry();
    return "%s %s on %s%s"
        .formatted(
            entry.permissionType().name().toLowerCase(Locale.ROOT),
            name(entry.operation()),
            resource(acl),
            entry.host().equals(ANY_HOST) ? "" : " from " + entry.host());
  }
}
