package dev.ritsem;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaConstructorReference;
import com.tngtech.archunit.junit.ArchTest;
import dev.ritsem.wire.protocol.KeyedCollections;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The keyed collections of Kafka's messages take seconds for some thousand keys with equal hashes.
 * So a node fills them with {@link KeyedCollections}, and otherwise only walks through them. The
 * rule does not see one that is used as a plain {@code Collection}.
 */
class KeyedCollectionRules {
  private static final String IN_NODES = "dev.ritsem.(broker|node|service).*";

  private static final Pattern KEYED =
      Pattern.compile("org.apache.kafka.*(Data\\$\\w+|ImplicitLinkedHash\\w*)Collection");

  private static final Set<String> WALKING =
      Set.of("forEach", "isEmpty", "iterator", "size", "stream");

  /** Their keys are few, and the node or an operator chooses them. */
  private static final Set<String> HARMLESS =
      Set.of(
          "ApiVersion",
          "ApiVersionCollection",
          "DescribeClusterBrokerCollection",
          "FinalizedFeatureKeyCollection",
          "ListenerCollection",
          "MetadataResponseBrokerCollection",
          "NodeCollection",
          "NodeEndpointCollection",
          "SupportedFeatureKeyCollection");

  @ArchTest
  static void keyed_collections_are_filled_by_the_helper_and_never_searched(JavaClasses classes) {
    assertThat(
            classes.stream()
                .filter(type -> type.getName().matches(IN_NODES))
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access -> usesHashes(access) || copiesMessage(access))
                .filter(access -> !HARMLESS.contains(access.getTargetOwner().getSimpleName()))
                .map(JavaAccess::getDescription))
        .isEmpty();
  }

  private static boolean usesHashes(JavaAccess<?> access) {
    return KEYED.matcher(access.getTargetOwner().getName()).matches()
        && !WALKING.contains(access.getName())
        && !isArgumentOfTheHelper(access);
  }

  private static boolean isArgumentOfTheHelper(JavaAccess<?> access) {
    return access instanceof JavaConstructorReference constructor
        && constructor.getTarget().getFullName().endsWith("(int)");
  }

  private static boolean copiesMessage(JavaAccess<?> access) {
    return access.getName().equals("duplicate")
        && access.getTargetOwner().getPackageName().startsWith("org.apache.kafka");
  }
}
