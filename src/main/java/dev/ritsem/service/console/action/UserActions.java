package dev.ritsem.service.console.action;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.client.internal.diagnostics.NamedPermission;
import dev.ritsem.service.console.action.ConsoleAction.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** What administrators do with users: passwords, permissions and quotas. */
final class UserActions {
  private static final int BODY_BYTES_MAX = 16_384;
  private static final String USER = "/api/users/{user}";
  private static final String ANYWHERE = "*";

  private static final Permission ALTER = Permission.onCluster(AclOperation.ALTER);

  private UserActions() {}

  static List<ConsoleAction> all() {
    return List.of(
        action(
            "create-user",
            HttpMethod.POST,
            "/api/users",
            "Creates a user.",
            ALTER,
            UserActions::create),
        action(
            "change-password",
            HttpMethod.PUT,
            USER + "/password",
            "Changes the password of a user.",
            ALTER,
            UserActions::changePassword),
        action(
            "delete-user",
            HttpMethod.DELETE,
            USER,
            "Deletes the credentials of a user; ACLs and quotas remain.",
            ALTER,
            UserActions::delete),
        action(
            "allow",
            HttpMethod.POST,
            USER + "/acls",
            "Adds an ACL for a user.",
            ALTER,
            UserActions::allow),
        action(
            "remove-acl",
            HttpMethod.DELETE,
            USER + "/acls",
            "Removes an ACL.",
            ALTER,
            UserActions::removePermission),
        action(
            "change-quotas",
            HttpMethod.PUT,
            USER + "/quotas",
            "Sets quotas of a user; null removes one.",
            Permission.onCluster(AclOperation.ALTER_CONFIGS),
            UserActions::changeQuotas));
  }

  private static ConsoleAction action(
      String name,
      HttpMethod method,
      String path,
      String about,
      Permission permission,
      ConsoleAction.Work work) {
    return new ConsoleAction(
        name, HttpRoute.change(method, path, about, BODY_BYTES_MAX), permission, work);
  }

  private static CompletionStage<Outcome> create(HttpCall call, UserCluster cluster) {
    ActionBody body = ActionBody.of(call);
    String user = body.text("name");
    String password = password(call, body);
    return cluster
        .admin()
        .describeUsers(List.of(user))
        .thenCompose(known -> {
          if (known.containsKey(user)) {
            throw HttpException.badRequest(
                "User %s already exists. Choose another name.".formatted(user));
          }
          return cluster.admin().setPassword(user, password);
        })
        .thenApply(done -> Outcome.of("Created user %s.".formatted(user)));
  }

  /** Hashing it takes a while, so only for users who may use it. */
  private static String password(HttpCall call, ActionBody body) {
    call.access().requireOnCluster(AclOperation.ALTER);
    String password = body.json().path("password").asText("");
    if (password.isEmpty()) {
      throw HttpException.badRequest("The password is missing.");
    }
    return password;
  }

  private static CompletionStage<Outcome> changePassword(HttpCall call, UserCluster cluster) {
    String user = call.part("user");
    return cluster
        .admin()
        .setPassword(user, password(call, ActionBody.of(call)))
        .thenApply(done ->
            Outcome.of(
                "Changed the password of %s. Existing connections stay open.".formatted(user)));
  }

  private static CompletionStage<Outcome> delete(HttpCall call, UserCluster cluster) {
    String user = call.part("user");
    return cluster
        .admin()
        .deleteUser(user)
        .thenApply(done -> Outcome.of("Deleted user %s. ACLs and quotas remain.".formatted(user)));
  }

  private static CompletionStage<Outcome> allow(HttpCall call, UserCluster cluster) {
    String user = call.part("user");
    ActionBody body = ActionBody.of(call);
    AclPermissionType permission =
        body.json().path("deny").asBoolean() ? AclPermissionType.DENY : AclPermissionType.ALLOW;
    String host = body.optionalText("host").orElse(ANYWHERE);
    String kind = body.text("kind");
    List<AclBinding> acls =
        kind.equals("cluster")
            ? List.of(
                new AclBinding(
                    new ResourcePattern(
                        ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL),
                    new AccessControlEntry(
                        ClusterUsers.principal(user),
                        host,
                        operation(body.text("name")),
                        permission)))
            : NamedPermission.of(kind)
                .orElseThrow(() -> HttpException.badRequest("Unknown permission " + kind + "."))
                .bindings(body.text("name"), ClusterUsers.principal(user), host, permission);
    return cluster
        .admin()
        .createAcls(acls)
        .thenApply(done -> Outcome.of("Changed the permissions of %s.".formatted(user)));
  }

  private static AclOperation operation(String name) {
    AclOperation operation = AclOperation.fromString(name.replace('-', '_'));
    if (operation == AclOperation.UNKNOWN || operation == AclOperation.ANY) {
      throw HttpException.badRequest("Unknown operation %s.".formatted(name));
    }
    return operation;
  }

  private static CompletionStage<Outcome> removePermission(HttpCall call, UserCluster cluster) {
    String user = call.part("user");
    ActionBody body = ActionBody.of(call);
    String name = body.text("name");
    boolean prefix = name.endsWith(ANYWHERE) && name.length() > 1;
    AclBinding acl =
        new AclBinding(
            new ResourcePattern(
                ResourceType.fromString(body.text("type").replace('-', '_')),
                prefix ? name.substring(0, name.length() - 1) : name,
                prefix ? PatternType.PREFIXED : PatternType.LITERAL),
            new AccessControlEntry(
                ClusterUsers.principal(user),
                body.text("host"),
                operation(body.text("operation")),
                AclPermissionType.fromString(body.text("permission"))));
    return cluster
        .admin()
        .deleteAcls(List.of(acl.toFilter()))
        .thenApply(done -> Outcome.of("Changed the permissions of %s.".formatted(user)));
  }

  private static CompletionStage<Outcome> changeQuotas(HttpCall call, UserCluster cluster) {
    String user = call.part("user");
    List<ClientQuotaAlteration.Op> changes = new ArrayList<>();
    for (Map.Entry<String, JsonNode> quota :
        ActionBody.of(call).json().path("quotas").properties()) {
      changes.add(new ClientQuotaAlteration.Op(quota.getKey(), amount(quota.getValue())));
    }
    // Kafka writes the quotas of all other users as those of a user without a name.
    ClientQuotaEntity entity =
        new ClientQuotaEntity(
            Collections.singletonMap(
                ClientQuotaEntity.USER, user.equals(ClusterUsers.EVERYBODY) ? null : user));
    return cluster
        .admin()
        .alterClientQuotas(new ClientQuotaAlteration(entity, changes))
        .thenApply(done -> Outcome.of("Changed the quotas of %s.".formatted(user)));
  }

  private static @Nullable Double amount(JsonNode value) {
    if (value.isNull()) {
      return null;
    }
    if (!value.isNumber() || value.asDouble() <= 0) {
      throw HttpException.badRequest("A quota must be a positive number.");
    }
    return value.asDouble();
  }
}
