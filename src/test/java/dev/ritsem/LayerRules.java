package dev.ritsem;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.core.domain.properties.HasReturnType.Predicates.rawReturnType;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.stream.Stream;

/** Which of the eight folders may use which. docs/internals/packages.md draws the same. */
class LayerRules {
  private static final DescribedPredicate<JavaClass> SERVICES_AND_TOOLS =
      in("service", "tool").and(not(in("tool.cli.node", "tool.cli.backup")));

  @ArchTest
  static final ArchRule folders_use_only_the_folders_below_them =
      layeredArchitecture()
          .consideringOnlyDependenciesInLayers()
          .layer("base")
          .definedBy(in("base"))
          .layer("wire")
          .definedBy(in("wire"))
          .layer("client")
          .definedBy(in("client"))
          .layer("broker")
          .definedBy(in("broker"))
          .layer("service")
          .definedBy(in("service"))
          .layer("node")
          .definedBy(in("node"))
          .layer("testkit")
          .definedBy(in("testkit"))
          .layer("tool")
          .definedBy(in("tool"))
          .ensureAllClassesAreContainedInArchitecture()
          .whereLayer("base")
          .mayNotAccessAnyLayer()
          .whereLayer("wire")
          .mayOnlyAccessLayers("base")
          .whereLayer("client")
          .mayOnlyAccessLayers("base", "wire")
          .whereLayer("broker")
          .mayOnlyAccessLayers("base", "wire")
          .whereLayer("service")
          .mayOnlyBeAccessedByLayers("node")
          .whereLayer("node")
          .mayOnlyBeAccessedByLayers("testkit", "tool")
          .whereLayer("testkit")
          .mayNotBeAccessedByAnyLayer()
          .whereLayer("tool")
          .mayNotBeAccessedByAnyLayer();

  @ArchTest
  static final ArchRule services_know_only_the_http_server_supervision_and_their_caller =
      noClasses()
          .that(in("service"))
          .should()
          .dependOnClassesThat(
              in("broker")
                  .and(not(resideInAnyPackage("dev.ritsem.broker.http")))
                  .and(not(in("broker.supervision")))
                  .and(not(type(RequestAccess.class))));

  /** The root of the command line lists a node's settings. */
  @ArchTest
  static final ArchRule only_the_commands_of_nodes_and_backups_use_the_broker =
      noClasses()
          .that(in("tool").and(not(in("tool.cli.node", "tool.cli.backup"))))
          .and()
          .resideOutsideOfPackage("dev.ritsem.tool.cli")
          .should()
          .dependOnClassesThat(in("broker", "node"));

  @ArchTest
  static final ArchRule services_and_tools_build_no_requests =
      noClasses()
          .that(SERVICES_AND_TOOLS)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "org.apache.kafka.common.message..", "org.apache.kafka.common.requests..");

  @ArchTest
  static final ArchRule services_and_tools_use_one_admin_client =
      noClasses()
          .that(SERVICES_AND_TOOLS)
          .should()
          .dependOnClassesThat()
          .haveNameMatching("org.apache.kafka.clients.admin.(Kafka)?Admin(Client)?");

  /**
   * Every diagnostic needs a {@link ClusterReader}. Without one, services and tools can reach them
   * only through {@code Admin} and the monitor.
   */
  @ArchTest
  static final ArchRule services_and_tools_administer_through_admin =
      noClasses()
          .that(in("service", "tool"))
          .should()
          .dependOnClassesThat(type(ClusterReader.class))
          .orShould()
          .callMethodWhere(target(rawReturnType(ClusterReader.class)));

  /**
   * They only pass connections on. The exception is automatic topic creation, which is part of
   * producing.
   */
  @ArchTest
  static final ArchRule services_and_tools_route_no_requests =
      noClasses()
          .that(SERVICES_AND_TOOLS)
          .should()
          .callMethodWhere(
              target(owner(type(ClusterClient.class)))
                  .and(not(target(name("createAutomatically")))));

  /** So that removing a service means deleting its package and its line in that list. */
  @ArchTest
  static final ArchRule only_the_list_of_features_names_a_service =
      noClasses()
          .that(not(in("service.*")))
          .and()
          .doNotHaveSimpleName("NodeFeatures")
          .should()
          .dependOnClassesThat(in("service.*"));

  @ArchTest
  static final ArchRule services_do_not_use_each_other =
      slices().matching("dev.ritsem.service.(*)..").should().notDependOnEachOther();

  @ArchTest
  static final ArchRule the_packages_of_a_folder_form_no_cycle =
      slices()
          .matching("dev.ritsem.(*).(*)..")
          .should()
          .beFreeOfCycles()
          .ignoreDependency(in("client"), in("client"));

  /** Their members are public only for the other parts of the log. */
  @ArchTest
  static final ArchRule segments_are_reached_through_their_log =
      noClasses()
          .that(not(in("broker.log")))
          .should()
          .dependOnClassesThat(in("broker.log.segment", "broker.log.flush"));

  /** The classes of packages and of those below them. */
  private static DescribedPredicate<JavaClass> in(String... packages) {
    return resideInAnyPackage(
        Stream.of(packages).map(name -> "dev.ritsem." + name + "..").toArray(String[]::new));
  }
}
