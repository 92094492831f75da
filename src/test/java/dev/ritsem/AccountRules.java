package dev.ritsem;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaParameterizedType;
import com.tngtech.archunit.junit.ArchTest;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.security.access.RequestAccess;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Limits, turns and memory claims go by {@code RequestAccess.account()}. All clients without a
 * login have the same principal, so one of them could take what is keyed by it from all others.
 */
class AccountRules {
  /** The classes of a node that turn a principal into text, with the reason. */
  private static final Set<String> MAY_NAME_PRINCIPALS =
      Set.of(
          // They make the account.
          "RequestAccess",
          "HttpConnection",
          // Their users have logged in.
          "HttpLogin",
          "HttpSessions",
          "HttpUsers",
          "OpenConnections",
          // ACLs, tokens and Kafka's quotas are defined for principals.
          "AclAuthorizer",
          "AclSearchCore",
          "CreateDelegationTokenHandler",
          "DelegationTokenExpiryHandlers",
          "DescribeDelegationTokenHandler",
          "TokenAccess",
          "StoredScramCredentials",
          "ClientLimits",
          "RequestContext",
          // It limits the length of the name.
          "ListenerSecurity",
          // People read the name.
          "AuditLog",
          "ConnectionUsage",
          "ConsoleRoutes",
          "HttpException",
          "SubjectPermissions",
          "UserQuotas");

  @ArchTest
  static void the_name_of_a_principal_is_no_account(JavaClasses classes) {
    assertThat(
            ofNode(classes)
                .filter(one -> one.getAccessesFromSelf().stream().anyMatch(AccountRules::names))
                .map(one -> one.getName().replaceAll(".*[.]|[$].*", "")))
        .as("limits, turns and memory claims use RequestAccess.account()")
        .hasSameElementsAs(MAY_NAME_PRINCIPALS);
  }

  @ArchTest
  static void nothing_is_keyed_by_principal(JavaClasses classes) {
    assertThat(
            ofNode(classes)
                .flatMap(one -> one.getFields().stream())
                .filter(AccountRules::isKeyedByPrincipal))
        .as("limits, turns and memory claims use RequestAccess.account()")
        .isEmpty();
  }

  /** A request without an account skips the limits and turns of clients. */
  @ArchTest
  static void handlers_ask_the_controller_on_behalf_of_their_client(JavaClasses classes) {
    assertThat(handlersThatCall(classes.get(Controller.class), "ask"))
        .isNotEmpty()
        .isSubsetOf(
            Stream.concat(
                    handlersThatCall(classes.get(RequestAccess.class), "asClientOf").stream(),
                    handlersThatCall(classes.get(Controller.class), "onBehalfOf").stream())
                .toList());
  }

  private static List<String> handlersThatCall(JavaClass owner, String method) {
    return owner.getAccessesToSelf().stream()
        .filter(access -> access.getName().equals(method))
        .map(access -> access.getOriginOwner().getName().replaceAll("[$].*", ""))
        .filter(name -> name.startsWith("dev.ritsem.broker.server.handler."))
        .toList();
  }

  private static Stream<JavaClass> ofNode(JavaClasses classes) {
    return classes.stream()
        .filter(one -> one.getName().matches("dev[.]ritsem[.](broker|node|service)[.].*"));
  }

  private static boolean names(JavaAccess<?> access) {
    return access.getTargetOwner().isEquivalentTo(KafkaPrincipal.class)
        && access.getName().matches("getName|toString");
  }

  private static boolean isKeyedByPrincipal(JavaField field) {
    return field.getType() instanceof JavaParameterizedType type
        && type.getActualTypeArguments().get(0).toErasure().isEquivalentTo(KafkaPrincipal.class);
  }
}
