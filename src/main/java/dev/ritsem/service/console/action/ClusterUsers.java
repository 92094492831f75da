package dev.ritsem.service.console.action;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.SearchedText;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.http.HttpCall;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.resource.PatternType;
import org.jspecify.annotations.Nullable;

/**
 * The users of a cluster, with what they may do and use.
 *
 * @param acls by principal; null if the cluster has no authorizer
 */
record ClusterUsers(
    Set<String> withPassword,
    @Nullable Map<String, List<AclBinding>> acls,
    Map<String, Map<String, Double>> quotas) {
  /** Stands for all users in ACLs, and here also for those without quotas of their own. */
  static final String EVERYBODY = "*";

  private static final String PREFIX = "User:";

  /**
   * A user.
   *
   * @param password whether the cluster keeps a password of it
   * @param acls null if the cluster has no authorizer
   * @param quotas by Kafka's names
   */
  record User(
      String name, boolean password, @Nullable List<Acl> acls, Map<String, Double> quotas) {}

  /**
   * A permission that a user has or is denied, in Kafka's words in lower case.
   *
   * @param name with an asterisk at the end if it is a prefix
   */
  record Acl(String permission, String operation, String type, String name, String host) {
    static Acl of(AclBinding binding) {
      boolean prefix = binding.pattern().patternType() == PatternType.PREFIXED;
      return new Acl(
          lower(binding.entry().permissionType()),
          lower(binding.entry().operation()),
          lower(binding.pattern().resourceType()),
          binding.pattern().name() + (prefix ? "*" : ""),
          binding.entry().host());
    }

    private static String lower(Enum<?> value) {
      return LetterCase.lower(value.name()).replace('_', '-');
    }
  }

  /** All users that have a password, a permission or a quota. */
  static CompletionStage<?> all(HttpCall call, UserCluster cluster) {
    SearchedText search = new SearchedText(call.parameter("search").orElse(""));
    return read(cluster)
        .thenApply(users -> users.names().stream().filter(search::isIn).map(users::find).toList());
  }

  /** One user, also one of whom nothing is known. */
  static CompletionStage<?> one(HttpCall call, UserCluster cluster) {
    return read(cluster).thenApply(users -> users.find(call.part("user")));
  }

  private TreeSet<String> names() {
    TreeSet<String> names = new TreeSet<>(withPassword);
    names.addAll(quotas.keySet());
    Stream.ofNullable(acls)
        .flatMap(byPrincipal -> byPrincipal.keySet().stream())
        .filter(principal -> principal.startsWith(PREFIX))
        .forEach(principal -> names.add(principal.substring(PREFIX.length())));
    return names;
  }

  private User find(String name) {
    return new User(
        name,
        withPassword.contains(name),
        acls == null
            ? null
            : acls.getOrDefault(principal(name), List.of()).stream()
                .map(Acl::of)
                .sorted(
                    Comparator.comparing(Acl::type)
                        .thenComparing(Acl::name)
                        .thenComparing(Acl::operation))
                .toList(),
        quotas.getOrDefault(name, Map.of()));
  }

  static String principal(String user) {
    return PREFIX + user;
  }

  private static CompletionStage<ClusterUsers> read(UserCluster cluster) {
    return cluster
        .admin()
        .listUsers()
        .thenCombine(
            acls(cluster), (users, acls) -> new ClusterUsers(users.keySet(), acls, Map.of()))
        .thenCombine(
            quotas(cluster),
            (users, quotas) -> new ClusterUsers(users.withPassword(), users.acls(), quotas));
  }

  private static CompletionStage<@Nullable Map<String, List<AclBinding>>> acls(
      UserCluster cluster) {
    return cluster
        .admin()
        .describeAcls(AclBindingFilter.ANY)
        .thenApply(
            all -> all.stream().collect(Collectors.groupingBy(acl -> acl.entry().principal())))
        .exceptionallyCompose(failure ->
            CompletionCause.of(failure) instanceof SecurityDisabledException
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(failure));
  }

  /**
   * The quotas of single users and the default for all others; clients and addresses have their
   * own.
   */
  private static CompletionStage<Map<String, Map<String, Double>>> quotas(UserCluster cluster) {
    return cluster
        .admin()
        .describeClientQuotas(
            ClientQuotaFilter.containsOnly(
                List.of(ClientQuotaFilterComponent.ofEntityType(ClientQuotaEntity.USER))))
        .thenApply(all -> {
          Map<String, Map<String, Double>> quotas = new HashMap<>();
          all.forEach((entity, values) ->
              quotas.put(
                  Objects.requireNonNullElse(
                      entity.entries().get(ClientQuotaEntity.USER), EVERYBODY),
                  values));
          return quotas;
        });
  }
}
