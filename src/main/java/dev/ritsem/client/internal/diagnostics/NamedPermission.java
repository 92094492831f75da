package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.LetterCase;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** What users may do, by the names that {@code ritsem acls} and the console have for it. */
public enum NamedPermission {
  READ(ResourceType.TOPIC, AclOperation.READ),
  WRITE(ResourceType.TOPIC, AclOperation.WRITE),
  CREATE(ResourceType.TOPIC, AclOperation.CREATE),
  DELETE(ResourceType.TOPIC, AclOperation.DELETE),
  /** Also to change the settings. */
  ALTER(ResourceType.TOPIC, AclOperation.ALTER),
  DESCRIBE(ResourceType.TOPIC, AclOperation.DESCRIBE),
  GROUP(ResourceType.GROUP, AclOperation.READ),
  DESCRIBE_GROUP(ResourceType.GROUP, AclOperation.DESCRIBE),
  DELETE_GROUP(ResourceType.GROUP, AclOperation.DELETE),
  TRANSACTIONAL_ID(ResourceType.TRANSACTIONAL_ID, AclOperation.WRITE);

  private static final String ANYTHING = "*";

  private final ResourceType type;
  private final AclOperation operation;

  NamedPermission(ResourceType type, AclOperation operation) {
    this.type = type;
    this.operation = operation;
  }

  /** The permission of this name, such as {@code delete-group}; empty if there is none. */
  public static Optional<NamedPermission> of(String name) {
    return Stream.of(values()).filter(one -> one.toString().equals(name)).findFirst();
  }

  /**
   * The ACLs that give or deny this permission.
   *
   * @param name of the topic, group or id; an asterisk at the end makes it a prefix
   */
  public List<AclBinding> bindings(
      String name, String principal, String host, AclPermissionType permission) {
    Stream<AclOperation> operations =
        this == ALTER ? Stream.of(operation, AclOperation.ALTER_CONFIGS) : Stream.of(operation);
    return operations
        .map(one ->
            new AclBinding(pattern(name), new AccessControlEntry(principal, host, one, permission)))
        .toList();
  }

  private ResourcePattern pattern(String name) {
    return name.endsWith(ANYTHING) && !name.equals(ANYTHING)
        ? new ResourcePattern(type, name.substring(0, name.length() - 1), PatternType.PREFIXED)
        : new ResourcePattern(type, name, PatternType.LITERAL);
  }

  /** As options of commands are written. */
  @Override
  public String toString() {
    return LetterCase.lower(name()).replace('_', '-');
  }
}
