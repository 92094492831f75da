package dev.ritsem.tool.cli.secure;

import dev.ritsem.client.internal.diagnostics.NamedPermission;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.internals.CidrUtils;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Who may do what, in the options of a command. */
final class AclSelection {
  private static final String ANYTHING = "*";

  /** The only cluster that an ACL can name. */
  static final String CLUSTER = "kafka-cluster";

  private static final Map<ResourceType, List<String>> BACKUP =
      new EnumMap<>(
          Map.of(
              ResourceType.CLUSTER, List.of("alter", "describe", "describe-configs"),
              ResourceType.TOPIC, List.of("read", "describe-configs"),
              ResourceType.GROUP, List.of("describe", "describe-configs")));

  @Option(names = "--user", paramLabel = "USER", description = "The user, or '*' for all users.")
  private @Nullable String user;

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      description = "A client address or range, such as 10.1.0.0/16 (default: any host).")
  private @Nullable String host;

  @Option(names = "--read", paramLabel = "TOPIC", description = "Read a topic.")
  private List<String> read = new ArrayList<>();

  @Option(names = "--write", paramLabel = "TOPIC", description = "Write to a topic.")
  private List<String> write = new ArrayList<>();

  @Option(names = "--create", paramLabel = "TOPIC", description = "Create a topic.")
  private List<String> create = new ArrayList<>();

  @Option(names = "--delete", paramLabel = "TOPIC", description = "Delete a topic or its records.")
  private List<String> delete = new ArrayList<>();

  @Option(
      names = "--alter",
      paramLabel = "TOPIC",
      description = "Change a topic's partitions and settings.")
  private List<String> alter = new ArrayList<>();

  @Option(names = "--describe", paramLabel = "TOPIC", description = "Describe a topic.")
  private List<String> describe = new ArrayList<>();

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      description = "Join a consumer group and commit its offsets.")
  private List<String> groups = new ArrayList<>();

  @Option(
      names = "--describe-group",
      paramLabel = "GROUP",
      description = "Describe a group and read its offsets.")
  private List<String> describedGroups = new ArrayList<>();

  @Option(names = "--delete-group", paramLabel = "GROUP", description = "Delete a group.")
  private List<String> deletedGroups = new ArrayList<>();

  @Option(names = "--transactional-id", paramLabel = "ID", description = "Use a transactional ID.")
  private List<String> transactionalIds = new ArrayList<>();

  @Option(
      names = "--cluster",
      paramLabel = "OPERATION",
      description = "An operation on the cluster, such as create, alter or describe.")
  private List<String> cluster = new ArrayList<>();

  @Option(names = "--backup", description = "Back up the whole cluster. This includes altering it.")
  private boolean backsUp;

  @Nullable String principal() {
    return user == null ? null : "User:" + user;
  }

  /** Null for any. */
  @Nullable String host() {
    return host;
  }

  /**
   * What the options name, with this permission.
   *
   * @throws ToolException if they name no user
   */
  List<AclBinding> bindings(AclPermissionType permission) {
    String principal = principal();
    if (principal == null) {
      throw new ToolException(ExitCode.USAGE, "--user is required");
    }
    List<AclBinding> bindings = new ArrayList<>();
    permissions()
        .forEach((named, names) ->
            names.forEach(name ->
                bindings.addAll(
                    named.bindings(name, principal, host == null ? ANYTHING : host, permission))));
    BiConsumer<ResourcePattern, String> add =
        (resource, operation) ->
            bindings.add(
                new AclBinding(
                    resource,
                    new AccessControlEntry(
                        principal,
                        host == null ? ANYTHING : host,
                        operation(operation),
                        permission)));
    cluster.forEach(operation -> add.accept(all(ResourceType.CLUSTER), operation));
    if (backsUp) {
      BACKUP.forEach(
          (type, operations) -> operations.forEach(operation -> add.accept(all(type), operation)));
    }
    return bindings;
  }

  private static ResourcePattern all(ResourceType type) {
    return new ResourcePattern(
        type, type == ResourceType.CLUSTER ? CLUSTER : ANYTHING, PatternType.LITERAL);
  }

  /**
   * Rejects a host for which a new ACL would never apply: nodes know clients by their address.
   *
   * @throws ToolException if it is neither an address nor a range
   */
  void checkHost() {
    if (host == null || host.equals(ANYTHING)) {
      return;
    }
    try {
      CidrUtils.validate(host.indexOf('/') < 0 ? host + "/0" : host);
    } catch (IllegalArgumentException e) {
      throw new ToolException(
          ExitCode.USAGE,
          "--host takes an address such as 10.1.0.7, or a range such as 10.1.0.0/16, not '%s'"
              .formatted(host),
          e);
    }
  }

  private Map<NamedPermission, List<String>> permissions() {
    return new EnumMap<>(
        Map.of(
            NamedPermission.READ, read,
            NamedPermission.WRITE, write,
            NamedPermission.CREATE, create,
            NamedPermission.DELETE, delete,
            NamedPermission.ALTER, alter,
            NamedPermission.DESCRIBE, describe,
            NamedPermission.GROUP, groups,
            NamedPermission.DESCRIBE_GROUP, describedGroups,
            NamedPermission.DELETE_GROUP, deletedGroups,
            NamedPermission.TRANSACTIONAL_ID, transactionalIds));
  }

  /**
   * Parses an operation, such as describe-configs.
   *
   * @throws ToolException for an unknown operation
   */
  static AclOperation operation(String text) {
    AclOperation operation = AclOperation.fromString(text.replace('-', '_'));
    if (operation == AclOperation.UNKNOWN || operation == AclOperation.ANY) {
      throw new ToolException(ExitCode.USAGE, "there is no operation '%s'".formatted(text));
    }
    return operation;
  }
}
