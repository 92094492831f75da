package dev.ritsem.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.ritsem.base.config.Settings;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testkit.StartedNode;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A security plugin works as in Kafka, or stops the start with the reason. */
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

  /** Has a setting of its own. */
  public static final class BySetting extends DefaultKafkaPrincipalBuilder implements Configurable {
    private String name = "";

    public BySetting() {
      super(null, null);
    }

    @Override
    public void configure(Map<String, ?> configs) {
      name = String.valueOf(configs.get("example.user"));
    }

    @Override
    public KafkaPrincipal build(AuthenticationContext context) {
      return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
    }
  }

  @Test
  void thePluginsOfAListenerReceiveTheirOwnSettings() {
    Settings settings =
        NodeSettings.of(
            Map.of("principal.builder.class", BySetting.class.getName(), "example.user", "guest"));

    try (ListenerSecurity security =
        new ListenerSecurity(
            settings, "OUTSIDE", SecurityProtocol.PLAINTEXT, (user, mechanism) -> null)) {
      assertThat(security.principal(InetAddress.getLoopbackAddress())).hasToString("User:guest");
    }
    assertThat(ListenerConfigs.of(settings, new ListenerName("OUTSIDE"), "PLAIN"))
        .as("for callback handlers")
        .containsEntry("example.user", "guest");
  }

  /** Denies one topic whatever the ACLs say. */
  public static final class WithoutPayroll extends StandardAuthorizer {
    @Override
    public List<AuthorizationResult> authorize(
        AuthorizableRequestContext request, List<Action> actions) {
      return actions.stream()
          .map(action ->
              action.resourcePattern().name().equals("payroll")
                  ? AuthorizationResult.DENIED
                  : super.authorize(request, List.of(action)).get(0))
          .toList();
    }
  }

  @Test
  void aSubclassOfStandardAuthorizerUsesTheAclsOfTheCluster(@TempDir Path data) throws Exception {
    String[] settings = {
      "log.dirs=" + data,
      "listeners=INSIDE://127.0.0.1:0,OUTSIDE://127.0.0.1:0",
      "listener.security.protocol.map=INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT",
      "inter.broker.listener.name=INSIDE",
      "principal.builder.class=" + ByListener.class.getName(),
      "authorizer.class.name=" + WithoutPayroll.class.getName(),
      "super.users=User:INSIDE;User:ANONYMOUS"
    };
    AclBinding allTopics =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL),
            new AccessControlEntry("User:OUTSIDE", "*", AclOperation.ALL, AclPermissionType.ALLOW));
    try (StartedNode node = StartedNode.with(settings);
        Admin inside = admin(node, "INSIDE")) {
      inside.createAcls(List.of(allTopics)).all().get();
    }

    try (StartedNode node = StartedNode.with(settings);
        Admin inside = admin(node, "INSIDE");
        Admin outside = admin(node, "OUTSIDE")) {
      create(outside, "orders");
      assertThatThrownBy(() -> create(outside, "payroll"))
          .hasCauseInstanceOf(TopicAuthorizationException.class);

      assertThat(inside.deleteAcls(List.of(AclBindingFilter.ANY)).all().get())
          .containsExactly(allTopics);
      await().untilAsserted(() -> assertThat(outside.listTopics().names().get()).isEmpty());
    }
  }

  private static void create(Admin admin, String topic) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
  }

  private static Admin admin(StartedNode node, String listener) {
    return Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.port(listener)));
  }
}
