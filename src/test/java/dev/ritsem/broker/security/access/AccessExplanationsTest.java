package dev.ritsem.broker.security.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.wire.calls.AccessDecision;
import dev.ritsem.wire.calls.RitsemCalls;
import java.lang.reflect.Proxy;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.junit.jupiter.api.Test;

class AccessExplanationsTest {
  private static final RitsemCalls.AccessRequest REQUEST =
      new RitsemCalls.AccessRequest(
          "shop", "7f000001", AclOperation.READ, ResourceType.TOPIC, "orders");

  @Test
  void aCallerWhoMayNotListAclsLearnsNothing() {
    Authorizer denying = plugin(AuthorizationResult.DENIED);

    assertThatThrownBy(() -> explain(denying))
        .isInstanceOfSatisfying(
            WireException.class,
            refusal ->
                assertThat(refusal.error()).isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED));
  }

  @Test
  void theDecisionsOfAPluginAreNotGuessed() {
    Authorizer allowing = plugin(AuthorizationResult.ALLOWED);

    assertThatThrownBy(() -> explain(allowing))
        .hasMessageContaining("does not explain its decisions");
  }

  private static AccessDecision explain(Authorizer authorizer) {
    return new AccessExplanations(authorizer)
        .explain(REQUEST, new RequestAccess(new SomeRequest("ada"), authorizer));
  }

  private static Authorizer plugin(AuthorizationResult result) {
    return (Authorizer)
        Proxy.newProxyInstance(
            Authorizer.class.getClassLoader(),
            new Class<?>[] {Authorizer.class},
            (proxy, method, arguments) -> List.of(result));
  }
}
