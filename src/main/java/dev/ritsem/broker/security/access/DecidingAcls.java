package dev.ritsem.broker.security.access;

import dev.ritsem.broker.metadata.access.AclRecord;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.jspecify.annotations.Nullable;

/**
 * Of any number of ACLs that apply to a client, the one that decides about each operation: the last
 * that denies it, or else the last that allows it. Not changed once it is shared.
 */
final class DecidingAcls {
  private static final AclOperation[] OPERATIONS = AclOperation.values();

  private final Map<AclOperation, AclRecord> byOperation = new EnumMap<>(AclOperation.class);

  /** Null if no ACL allows or denies the operation. */
  @Nullable AclRecord about(AclOperation operation) {
    return byOperation.get(operation);
  }

  void add(AclRecord acl) {
    AclOperation named = AclOperation.fromCode((byte) acl.operation());
    for (AclOperation operation : OPERATIONS) {
      if (named == operation
          || named == AclOperation.ALL
          || (!denies(acl) && implies(named, operation))) {
        byOperation.merge(operation, acl, DecidingAcls::stronger);
      }
    }
  }

  void addAll(DecidingAcls later) {
    later.byOperation.forEach(
        (operation, acl) -> byOperation.merge(operation, acl, DecidingAcls::stronger));
  }

  static boolean denies(AclRecord acl) {
    return acl.permission() == AclPermissionType.DENY.code();
  }

  private static AclRecord stronger(AclRecord earlier, AclRecord later) {
    return denies(earlier) && !denies(later) ? earlier : later;
  }

  private static boolean implies(AclOperation named, AclOperation operation) {
    return switch (operation) {
      case DESCRIBE ->
          named == AclOperation.READ
              || named == AclOperation.WRITE
              || named == AclOperation.DELETE
              || named == AclOperation.ALTER;
      case DESCRIBE_CONFIGS -> named == AclOperation.ALTER_CONFIGS;
      default -> false;
    };
  }
}
