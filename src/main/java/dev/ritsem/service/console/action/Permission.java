package dev.ritsem.service.console.action;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.ShellWords;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.security.access.RequestAccess;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.jspecify.annotations.Nullable;

/**
 * The permission that the brokers demand for an action. The console looks at it only to say so
 * before: the brokers decide.
 *
 * @param type of what the action is about
 * @param option of {@code ritsem acls allow} that gives the permission, before the name
 */
record Permission(AclOperation operation, ResourceType type, String option) {
  static Permission onCluster(AclOperation operation) {
    return new Permission(
        operation,
        ResourceType.CLUSTER,
        "--cluster " + LetterCase.lower(operation.name()).replace('_', '-'));
  }

  /** The parameter with the name, as {@code topic}. */
  String parameter() {
    return LetterCase.lower(type.name());
  }

  /**
   * The reason that the page shows if the user lacks the permission; null if the user has it.
   *
   * @param name empty for any
   */
  @Nullable String missing(RequestAccess access, String name) {
    boolean allowed =
        type == ResourceType.CLUSTER
            ? access.allowsQuietlyOnCluster(operation)
            : name.isEmpty()
                ? access.allowsOnAny(operation, type)
                    || access.allowsQuietly(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
                : access.allowsQuietly(operation, type, name);
    return allowed ? null : denial(access, name).getMessage();
  }

  /** Which permission is needed, and who can give it. */
  HttpException denial(RequestAccess access, String name) {
    return HttpException.missingPermission(
        access,
        SecurityUtils.operationName(operation),
        parameter(),
        type == ResourceType.CLUSTER
            ? option
            : ShellWords.option(option, name.isEmpty() ? "NAME" : name));
  }
}
