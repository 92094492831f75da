package dev.ritsem.broker.server.handler;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/** An authorizer that a node loads by its name, and whose decisions a test makes. */
public final class ScriptedAuthorizer implements Authorizer {
  /** A setting that only this class knows. */
  static final String OWN_SETTING = "scripted.authorizer.text";

  public record Permission(AclOperation operation, ResourceType type) {}

  private static volatile Predicate<Permission> allowed = permission -> true;
  private static volatile String ownSetting = "";

  public static void allow(Predicate<Permission> permissions) {
    allowed = permissions;
  }

  public static String ownSetting() {
    return ownSetting;
  }

  private static AuthorizationResult decide(AclOperation operation, ResourceType type) {
    return allowed.test(new Permission(operation, type))
        ? AuthorizationResult.ALLOWED
        : AuthorizationResult.DENIED;
  }

  @Override
  public List<AuthorizationResult> authorize(
      AuthorizableRequestContext request, List<Action> actions) {
    return actions.stream()
        .map(action -> decide(action.operation(), action.resourcePattern().resourceType()))
        .toList();
  }

  @Override
  public AuthorizationResult authorizeByResourceType(
      AuthorizableRequestContext request, AclOperation operation, ResourceType type) {
    return decide(operation, type);
  }

  @Override
  public void configure(Map<String, ?> configs) {
    ownSetting = String.valueOf(configs.get(OWN_SETTING));
  }

  @Override
  public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo server) {
    return server.endpoints().stream()
        .collect(
            Collectors.toMap(endpoint -> endpoint, all -> CompletableFuture.completedFuture(null)));
  }

  @Override
  public List<? extends CompletionStage<AclCreateResult>> createAcls(
      AuthorizableRequestContext request, List<AclBinding> acls) {
    return acls.stream()
        .map(acl -> CompletableFuture.completedFuture(AclCreateResult.SUCCESS))
        .toList();
  }

  @Override
  public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
      AuthorizableRequestContext request, List<AclBindingFilter> filters) {
    return filters.stream()
        .map(filter -> CompletableFuture.completedFuture(new AclDeleteResult(List.of())))
        .toList();
  }

  @Override
  public Iterable<AclBinding> acls(AclBindingFilter filter) {
    return List.of();
  }

  @Override
  public void close() {
    // There is nothing to release.
  }
}
