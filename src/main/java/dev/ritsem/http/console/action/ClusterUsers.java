package dev.ritsem.http.console.action;

import dev.ritsem.http.HttpCall;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.routing.ClusterClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.resource.PatternType;
import org.jspecify.annotations.Nullable;

/**
 * The users of a cluster, with what they may do and use.
 *
 * @param acls null if the cluster has no authorizer
 */
record ClusterUsers(
    Map<String, List<Byte>> mechanisms,
    @Nullable List<AclBinding> acls,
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
      return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** All users that have a password, a permission or a quota. */
  static CompletionStage<?> all(HttpCall call, UserCluster cluster) {
    String search = call.parameter("search").orElse("").toLowerCase(Locale.ROOT);
    return read(cluster)
        .thenApply(
            users ->
                users.names().stream()
                    .filter(name -> name.toLowerCase(Locale.ROOT).contains(search))
                    .map(users::find)
                    .toList());
  }

  /** One user, also one of whom nothing is known. */
  static CompletionStage<?> one(HttpCall call, UserCluster cluster) {
    return read(cluster).thenApply(users -> users.find(call.part("user")));
  }

  private TreeSet<String> names() {
    TreeSet<String> names = new TreeSet<>(mechanisms.keySet());
    names.addAll(quotas.keySet());
    Stream.ofNullable(acls)
        .flatMap(List::stream)
        .map(acl -> acl.entry().principal())
        .filter(principal -> principal.startsWith(PREFIX))
        .forEach(principal -> names.add(principal.substring(PREFIX.length())));
    return names;
  }

  private User find(String name) {
    return new User(
        name,
        mechanisms.containsKey(name),
        acls == null
            ? null
            : acls.stream()
                .filter(acl -> acl.entry().principal().equals(principal(name)))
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
    return mechanisms(cluster)
        .thenCombine(
            acls(cluster), (mechanisms, acls) -> new ClusterUsers(mechanisms, acls, Map.of()))
        .thenCombine(
            quotas(cluster),
            (users, quotas) -> new ClusterUsers(users.mechanisms(), users.acls(), quotas));
  }

  /** How each user can log in with a password, by the numbers of the protocol. */
  static CompletionStage<Map<String, List<Byte>>> mechanisms(UserCluster cluster) {
    return cluster
        .client()
        .atAny(
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            new DescribeUserScramCredentialsRequestData().setUsers(null),
            DescribeUserScramCredentialsResponseData.class)
        .thenApply(
            response -> {
              ClusterClient.throwIfFailed(
                  response.errorCode(), "the users", response.errorMessage());
              Map<String, List<Byte>> mechanisms = new TreeMap<>();
              response
                  .results()
                  .forEach(
                      user ->
                          mechanisms.put(
                              user.user(),
                              user.credentialInfos().stream()
                                  .map(CredentialInfo::mechanism)
                                  .toList()));
              return mechanisms;
            });
  }

  private static CompletionStage<@Nullable List<AclBinding>> acls(UserCluster cluster) {
    return cluster
        .client()
        .atAny(
            ApiKeys.DESCRIBE_ACLS,
            new DescribeAclsRequest.Builder(AclBindingFilter.ANY)
                .build(ApiKeys.DESCRIBE_ACLS.latestVersion())
                .data(),
            DescribeAclsResponseData.class)
        .thenApply(
            response -> {
              if (response.errorCode() == ErrorCode.SECURITY_DISABLED.code()) {
                return null;
              }
              ClusterClient.throwIfFailed(
                  response.errorCode(), "the ACLs", response.errorMessage());
              return DescribeAclsResponse.aclBindings(response.resources());
            });
  }

  /** Those of single users and of all others; clients and addresses have quotas of their own. */
  private static CompletionStage<Map<String, Map<String, Double>>> quotas(UserCluster cluster) {
    return cluster
        .client()
        .atAny(
            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
            new DescribeClientQuotasRequest.Builder(ClientQuotaFilter.all())
                .build(ApiKeys.DESCRIBE_CLIENT_QUOTAS.latestVersion())
                .data(),
            DescribeClientQuotasResponseData.class)
        .thenApply(
            response -> {
              ClusterClient.throwIfFailed(
                  response.errorCode(), "the quotas", response.errorMessage());
              Map<String, Map<String, Double>> quotas = new HashMap<>();
              for (var entry : new ArrayList<>(response.entries())) {
                if (entry.entity().size() == 1
                    && entry.entity().get(0).entityType().equals(ClientQuotaEntity.USER)) {
                  String user = entry.entity().get(0).entityName();
                  Map<String, Double> values = new TreeMap<>();
                  entry.values().forEach(value -> values.put(value.key(), value.value()));
                  quotas.put(user == null ? EVERYBODY : user, values);
                }
              }
              return quotas;
            });
  }
}
