package dev.ritsem.tool.plan;

import java.util.Set;
import java.util.SortedMap;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.Nullable;

/**
 * A user of the files. What is null is not compared.
 *
 * @param name as quotas and ACLs have it: {@code billing}, or {@code CN=billing} for one with a
 *     certificate
 * @param login whether the cluster has a password for SCRAM-SHA-512
 * @param passwordVariable the environment variable with the password of a new user; null if the
 *     files name none
 * @param quotas by the names of {@link QuotaNames}
 */
public record WantedUser(
    String name,
    boolean login,
    @Nullable String passwordVariable,
    @Nullable SortedMap<String, Double> quotas,
    @Nullable Set<AclBinding> acls,
    FileLine place) {
  /** The user in an ACL. */
  String principal() {
    return "User:" + name;
  }
}
