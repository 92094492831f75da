package dev.ritsem.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testkit.StartedNode;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A security plug-in works as in Kafka, or stops the start with the reason. */
@Timeout(120)
class SecurityPluginsTest {
  /** Names each client after its listener. */
  public static final class ByListener extends DefaultKafkaPrincipalBuilder {
    public ByListener() {
      super(null, null);
    }

    @Override
    public KafkaPrincipal build(AuthenticationContext context) {
      return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, context.listenerName());
    }
  }

  @Test
  void thePrincipalBuilderNamesTheClientsOfPlaintextListeners(@TempDir Path data) throws Exception {
    try (StartedNode node =
            StartedNode.with(
                "log.dirs=" + data,
                "listeners=INSIDE://127.0.0.1:0,OUTSIDE://127.0.0.1:0",
                "listener.security.protocol.map=INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT",
                "inter.broker.listener.name=INSIDE",
                "principal.builder.class=" + ByListener.class.getName(),
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:INSIDE;User:ANONYMOUS");
        Admin inside = admin(node, "INSIDE");
        Admin outside = admin(node, "OUTSIDE")) {
      assertThat(inside.describeAcls(AclBindingFilter.ANY).values().get()).isEmpty();
      assertThatThrownBy(() -> outside.describeAcls(AclBindingFilter.ANY).values().get())
          .hasCauseInstanceOf(ClusterAuthorizationException.class);
    }
  }

  private static Admin admin(StartedNode node, String listener) {
    return Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.port(listener)));
  }
}
