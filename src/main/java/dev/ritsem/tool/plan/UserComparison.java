package dev.ritsem.tool.plan;

import dev.ritsem.tool.plan.Change.Step;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Compares the users of files, their quotas and ACLs with those of a cluster. */
final class UserComparison {
  private static final Set<AclOperation> CHANGING_ACLS =
      Set.of(AclOperation.ALL, AclOperation.ALTER);

  private final Planner planner;
  private final PresentCluster present;

  UserComparison(Planner planner, PresentCluster present) {
    this.planner = planner;
    this.present = present;
  }

  void compare(Collection<WantedUser> wanted) {
    for (WantedUser user : wanted) {
      if (user.login() && !present.logins().contains(user.name())) {
        password(user);
      }
      if (user.quotas() != null) {
        quotas(user, user.quotas());
      }
      if (user.acls() != null && present.acls() != null) {
        acls(user, user.acls(), present.acls());
      }
    }
    if (present.acls() == null && wanted.stream().anyMatch(user -> user.acls() != null)) {
      planner.notice(
          "Not compared: ACLs, because this cluster has no authorizer (authorizer.class.name)");
    }
  }

  private void password(WantedUser user) {
    String variable = user.passwordVariable();
    add(
        user,
        Step.ADD_PASSWORD,
        List.of(
            new ValueDifference(
                "password", null, variable == null ? "generated" : "from $" + variable)),
        Set.of(),
        cluster -> cluster.addPassword(user.name(), variable));
  }

  private void add(
      WantedUser user,
      Step step,
      List<ValueDifference> differences,
      Set<Deletion> deletes,
      Function<ClusterWriter, CompletionStage<?>> command) {
    if (!differences.isEmpty()) {
      planner.add(
          new Change(step, 0, user.name(), differences, deletes, null, user.place(), command));
    }
  }

  private void quotas(WantedUser user, SortedMap<String, Double> wanted) {
    Map<String, Double> now = present.quotas().getOrDefault(user.name(), Map.of());
    Map<String, @Nullable Double> set = new TreeMap<>(wanted);
    set.entrySet().removeIf(quota -> Objects.equals(quota.getValue(), now.get(quota.getKey())));
    Map<String, @Nullable Double> removed = new TreeMap<>();
    now.keySet().stream()
        .filter(name -> !wanted.containsKey(name))
        .forEach(name -> removed.put(name, null));
    quotas(user, now, set, Set.of());
    quotas(user, now, removed, Set.of(Deletion.QUOTAS));
  }

  private void quotas(
      WantedUser user,
      Map<String, Double> now,
      Map<String, @Nullable Double> values,
      Set<Deletion> deletes) {
    List<ValueDifference> differences = new ArrayList<>();
    values.forEach((name, value) ->
        differences.add(
            new ValueDifference(QuotaNames.inFiles(name), text(now.get(name)), text(value))));
    add(
        user,
        Step.CHANGE_QUOTAS,
        differences,
        deletes,
        cluster -> cluster.setQuotas(user.name(), values));
  }

  private static @Nullable String text(@Nullable Double value) {
    return value == null ? null : BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
  }

  private void acls(WantedUser user, Set<AclBinding> wanted, Set<AclBinding> all) {
    Set<AclBinding> missing = new HashSet<>(wanted);
    missing.removeAll(all);
    List<AclBinding> added = sorted(missing);
    add(
        user,
        Step.ADD_ACLS,
        added.stream().map(acl -> new ValueDifference("acl", null, AclRule.text(acl))).toList(),
        Set.of(),
        cluster -> cluster.addAcls(added));
    Set<AclBinding> extra = new HashSet<>(all);
    extra.removeIf(acl -> !acl.entry().principal().equals(user.principal()) || keeps(acl));
    extra.removeAll(wanted);
    List<AclBinding> removed = sorted(extra);
    add(
        user,
        Step.REMOVE_ACLS,
        removed.stream().map(acl -> new ValueDifference("acl", AclRule.text(acl), null)).toList(),
        Set.of(Deletion.ACLS),
        cluster -> cluster.removeAcls(removed));
  }

  /**
   * Whether an ACL is never removed: one of the user who makes the changes, or one that lets a user
   * repair a mistake.
   */
  private boolean keeps(AclBinding acl) {
    return acl.entry().principal().equals("User:" + planner.options().self())
        || (acl.pattern().resourceType() == ResourceType.CLUSTER
            && acl.entry().permissionType() == AclPermissionType.ALLOW
            && CHANGING_ACLS.contains(acl.entry().operation()));
  }

  private static List<AclBinding> sorted(Set<AclBinding> acls) {
    return acls.stream().sorted(Comparator.comparing(AclRule::text)).toList();
  }
}
