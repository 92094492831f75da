package dev.ritsem;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.core.domain.properties.HasReturnType.Predicates.rawReturnType;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.ritsem.insight.ClusterReader;
import dev.ritsem.routing.ClusterClient;
import dev.ritsem.security.access.RequestAccess;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The four layers, and the order of the packages within each. docs/internals/packages.md has the
 * same tables.
 */
class LayerRules {
  /** Each package of the client layer, and those that it may use. */
  private static final Map<String, String> CLIENT =
      Map.ofEntries(
          Map.entry("model", ""),
          Map.entry("placement", ""),
          Map.entry("config", "model"),
          Map.entry("calls", "model"),
          Map.entry("record", "model"),
          Map.entry("schema", "model"),
          Map.entry("protocol", "model record"),
          Map.entry("transport", "model config record protocol"),
          Map.entry("routing", "model"),
          Map.entry("insight", "model placement calls record protocol routing"),
          Map.entry(
              "client",
              "model config calls record protocol transport routing insight schema registryclient"),
          Map.entry("registryclient", "model config schema routing"),
          Map.entry("connectclient", "model config insight"),
          Map.entry("browse", "model record protocol routing insight registryclient"));

  /** What every package of the broker may use. */
  private static final String BASICS = "model config calls record supervision";

  /** Each package of the broker, and those that it may use besides the {@link #BASICS}. */
  private static final Map<String, String> BROKER =
      Map.ofEntries(
          Map.entry("akkainternal", ""),
          Map.entry("supervision", ""),
          Map.entry("metrics", ""),
          Map.entry("log", "metrics"),
          Map.entry("metadata", "placement metrics log"),
          Map.entry("security", "transport metadata"),
          Map.entry("liveness", "akkainternal metadata"),
          Map.entry("replication", "metrics log metadata"),
          Map.entry("coordinator", "metrics log metadata replication"),
          Map.entry("tier", "protocol routing metrics log metadata replication"),
          Map.entry(
              "server",
              "protocol transport routing metrics log metadata security liveness replication coordinator"),
          Map.entry(
              "registry",
              "schema transport routing registryclient log metadata security coordinator server"),
          Map.entry("http", "transport insight registryclient metrics security server registry"));

  /**
   * What a service knows of its node: the HTTP server's interface, supervision, and the calling
   * user.
   */
  private static final DescribedPredicate<JavaClass> HOST_OF_SERVICES =
      resideInAnyPackage("dev.ritsem.http", "dev.ritsem.supervision").or(type(RequestAccess.class));

  private static final String SERVICES = "service";

  private static final String TOOLS =
      "plan connect cli.tool cli.insight cli.secure cli.plan cli.connect cli.transaction";

  /** They put the layers together: to run a node, or to read its files. */
  private static final String ASSEMBLY = "node testkit cli";

  @ArchTest
  static void the_client_uses_no_other_layer(JavaClasses all) {
    CLIENT.forEach((name, allowed) -> usesOnly(name, in(allowed)).check(all));
  }

  @ArchTest
  static void the_broker_uses_neither_services_nor_tools(JavaClasses all) {
    BROKER.forEach((name, allowed) -> usesOnly(name, in(BASICS + " " + allowed)).check(all));
  }

  @ArchTest
  static final ArchRule services_use_the_client =
      usesOnly(SERVICES, in(String.join(" ", CLIENT.keySet())).or(HOST_OF_SERVICES));

  @ArchTest
  static final ArchRule tools_use_the_client =
      usesOnly(TOOLS, in(String.join(" ", CLIENT.keySet())));

  @ArchTest
  static final ArchRule services_and_tools_build_no_requests =
      noClasses()
          .that(in(SERVICES + " " + TOOLS))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "org.apache.kafka.common.message..", "org.apache.kafka.common.requests..");

  @ArchTest
  static final ArchRule services_and_tools_use_one_admin_client =
      noClasses()
          .that(in(SERVICES + " " + TOOLS))
          .should()
          .dependOnClassesThat()
          .haveNameMatching("org.apache.kafka.clients.admin.(Kafka)?Admin(Client)?");

  /**
   * Every operation in {@code insight} needs a {@link ClusterReader}. Without one, services and
   * tools can reach the operations only through {@code Admin} and its monitor.
   */
  @ArchTest
  static final ArchRule services_and_tools_administer_through_admin =
      noClasses()
          .that(in(SERVICES + " " + TOOLS + " cli"))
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
          .that(in(SERVICES + " " + TOOLS))
          .should()
          .callMethodWhere(
              target(owner(type(ClusterClient.class)))
                  .and(not(target(name("createAutomatically")))));

  /** So that removing a service means deleting its package and its line in that list. */
  @ArchTest
  static final ArchRule only_the_list_of_features_names_a_service =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.ritsem.service.*..")
          .and()
          .doNotHaveSimpleName("NodeFeatures")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("dev.ritsem.service.*..");

  @ArchTest
  static final ArchRule services_do_not_use_each_other =
      slices().matching("dev.ritsem.service.(*)..").should().notDependOnEachOther();

  @ArchTest
  static final ArchRule a_node_uses_no_tool =
      noClasses().that(in("node testkit")).should().dependOnClassesThat(in(TOOLS + " cli"));

  @ArchTest
  static void every_class_belongs_to_a_layer(JavaClasses all) {
    DescribedPredicate<JavaClass> known =
        in(
            String.join(
                " ",
                String.join(" ", CLIENT.keySet()),
                String.join(" ", BROKER.keySet()),
                SERVICES,
                TOOLS,
                ASSEMBLY));

    assertThat(all).hasSizeGreaterThan(10).allMatch(known);
  }

  private static ArchRule usesOnly(String packages, DescribedPredicate<JavaClass> allowed) {
    return noClasses()
        .that(in(packages))
        .should()
        .dependOnClassesThat(
            resideInAPackage("dev.ritsem..").and(not(in(packages))).and(not(allowed)));
  }

  /** The classes of packages and of those below them. The names are separated by spaces. */
  private static DescribedPredicate<JavaClass> in(String packages) {
    return resideInAnyPackage(
        Stream.of(packages.split(" "))
            .filter(name -> !name.isEmpty())
            .map(name -> "dev.ritsem." + name + "..")
            .toArray(String[]::new));
  }
}
