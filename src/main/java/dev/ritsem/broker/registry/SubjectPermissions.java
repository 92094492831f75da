package dev.ritsem.broker.registry;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.ShellWords;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.wire.registryclient.RegistryException;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * What a user may do with schemas. A subject follows the topic of its name, without {@code -key} or
 * {@code -value}: so {@code orders-value} follows {@code orders}, and permissions for topics whose
 * names begin with {@code com.acme.} hold for subjects that are named after records, too. The topic
 * need not exist.
 */
record SubjectPermissions(RequestAccess access) {
  private static final List<String> SUFFIXES = List.of("-key", "-value");

  /** Producers look up schemas, too. */
  private static final List<AclOperation> TO_READ = List.of(AclOperation.READ, AclOperation.WRITE);

  static String topicOf(String subject) {
    String name = SubjectName.of(subject).subject();
    return SUFFIXES.stream()
        .filter(suffix -> name.endsWith(suffix) && name.length() > suffix.length())
        .map(suffix -> name.substring(0, name.length() - suffix.length()))
        .findFirst()
        .orElse(name);
  }

  boolean mayRead(String subject) {
    return !access.allowed(TO_READ, ResourceType.TOPIC, topicOf(subject)).isEmpty();
  }

  /**
   * Rejects users who may not read the schemas of a subject, or the settings of a context.
   *
   * @throws RegistryException then
   */
  void requireRead(String subject) {
    if (SubjectName.of(subject).subject().isEmpty()) {
      require(AclOperation.DESCRIBE_CONFIGS, subject);
    } else if (!mayRead(subject)) {
      throw missing(subject, AclOperation.READ);
    }
  }

  /**
   * Rejects users who may not do this with the topic of a subject; without a subject, with the
   * cluster.
   *
   * @throws RegistryException then
   */
  void require(AclOperation operation, String subject) {
    if (SubjectName.of(subject).subject().isEmpty()) {
      if (!access.allowsOnCluster(operation)) {
        throw RegistryException.forbidden(
            "User '%s' needs the %s permission on the cluster."
                .formatted(access.request().principal().getName(), operation));
      }
    } else if (!access.allows(operation, ResourceType.TOPIC, topicOf(subject))) {
      throw missing(subject, operation);
    }
  }

  private RegistryException missing(String subject, AclOperation operation) {
    String user = access.request().principal().getName();
    return RegistryException.forbidden(
        "User '%s' needs the %s permission on topic '%s'. An administrator can grant it with: ritsem acls allow %s %s"
            .formatted(
                user,
                operation,
                topicOf(subject),
                ShellWords.option("--user", user),
                ShellWords.option(
                    operation == AclOperation.ALTER_CONFIGS
                        ? "--alter"
                        : "--" + LetterCase.lower(operation.name()),
                    topicOf(subject))));
  }
}
