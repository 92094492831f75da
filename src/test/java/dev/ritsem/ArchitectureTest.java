package dev.ritsem;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.targetOwner;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.CanBeAnnotated.Predicates.annotatedWith;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import akka.annotation.InternalApi;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.junit.CacheMode;
import com.tngtech.archunit.lang.ArchRule;
import dev.ritsem.node.internal.feature.FeatureRules;
import java.util.concurrent.Executor;

/**
 * The architecture as a test: which package may use which package and library, and where the clock,
 * randomness and the console may be used. docs/internals/ gives the reasons.
 */
@AnalyzeClasses(
    packages = "dev.ritsem",
    importOptions = ImportOption.DoNotIncludeTests.class,
    cacheMode = CacheMode.PER_CLASS)
class ArchitectureTest {
  private static final String[] AKKA = {"akka.."};

  // Included here because reading all classes takes most of this test's time, and much of the heap.
  @ArchTest static final ArchTests layers = ArchTests.in(LayerRules.class);
  @ArchTest static final ArchTests actor_protocols = ArchTests.in(ActorProtocolRules.class);
  @ArchTest static final ArchTests features = ArchTests.in(FeatureRules.class);
  @ArchTest static final ArchTests concurrency = ArchTests.in(ConcurrencyRules.class);
  @ArchTest static final ArchTests failures = ArchTests.in(FailureRules.class);
  @ArchTest static final ArchTests removal = ArchTests.in(RemovalRules.class);
  @ArchTest static final ArchTests accounts = ArchTests.in(AccountRules.class);
  @ArchTest static final ArchTests hash_keys = ArchTests.in(HashKeyRules.class);
  @ArchTest static final ArchTests keyed_collections = ArchTests.in(KeyedCollectionRules.class);

  @ArchTest
  static final ArchRule akka_stays_out_of_the_lower_packages_and_the_cores =
      noClasses()
          .that()
          .resideInAnyPackage(
              inside("base"),
              inside("wire.record"),
              inside("wire.protocol"),
              inside("broker.log"),
              inside("broker.replication.role"),
              "dev.ritsem.broker.metadata.image..",
              "dev.ritsem.broker.metadata.access..",
              "dev.ritsem.broker.metadata.balance..",
              "dev.ritsem.broker.metadata.broker..",
              "dev.ritsem.broker.metadata.config..",
              "dev.ritsem.broker.metadata.feature..",
              "dev.ritsem.broker.metadata.history..",
              "dev.ritsem.broker.metadata.link..",
              "dev.ritsem.broker.metadata.backup..",
              "dev.ritsem.broker.metadata.producer..",
              "dev.ritsem.broker.metadata.quota..",
              "dev.ritsem.broker.metadata.token..",
              "dev.ritsem.broker.metadata.topic..",
              "dev.ritsem.broker.coordinator.group..",
              "dev.ritsem.broker.coordinator.transaction..")
          .or()
          .haveSimpleNameEndingWith("Core")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(AKKA)
          .allowEmptyShould(true);

  @ArchTest
  static final ArchRule kafka_clients_stays_behind_record_protocol_handlers_and_client =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              inside("wire.record"),
              inside("wire.protocol"),
              inside("wire.transport"),
              inside("wire.routing"),
              inside("wire.calls"),
              inside("broker.security"),
              inside("broker.server"),
              inside("broker.registry"),
              inside("broker.tier"),
              inside("broker.link"),
              inside("broker.backup"),
              inside("broker.copy"),
              inside("wire.registryclient"),
              inside("broker.http"),
              inside("service"),
              inside("client"),
              inside("node"),
              inside("tool.plan"),
              inside("tool.cli"),
              inside("testkit"))
          // These run inside the worker of Kafka Connect.
          .and()
          .haveNameNotMatching(".*[.]connect[.]Worker(Authentication|Main|RestClient)")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.apache.kafka..");

  /**
   * Scala's {@code private[akka]} is public in bytecode, so this goes by names and Akka's
   * annotation.
   */
  @ArchTest
  static final ArchRule akkas_private_api_stays_in_one_package_per_artifact =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              inside("broker.akkainternal"), inside("client.internal.akkainternal"))
          .should()
          .dependOnClassesThat(
              resideInAPackage("akka..")
                  .and(
                      DescribedPredicate.<JavaClass>or(
                          annotatedWith(InternalApi.class),
                          nameMatching(
                              ".*(Internal|\\.internal\\.|\\.impl\\.|\\.sbr\\.|ActorCell|Tick\\$|RemoteActorRefProvider|\\.artery\\.[A-Z]).*"))));

  @ArchTest
  static final ArchRule netty_stays_behind_the_sockets =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              inside("wire.transport"),
              inside("broker.server"),
              inside("broker.http"),
              inside("broker.replication.fetch"))
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.netty..");

  @ArchTest
  static final ArchRule micrometer_stays_behind_metrics =
      noClasses()
          .that()
          .resideOutsideOfPackages(inside("broker.metrics"), inside("node"), inside("tool.cli"))
          // Micrometer is optional for the client.
          .and()
          .haveNameNotMatching("dev[.]ritsem[.]client[.](ClientMetrics|.*[.]MicrometerExporter.*)")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.micrometer..");

  @ArchTest
  static final ArchRule schema_libraries_stay_in_one_package =
      noClasses()
          .that()
          .resideOutsideOfPackage(inside("wire.schema"))
          // The libraries are optional for the client, so only these two classes may load them.
          .and()
          .haveNameNotMatching("dev.ritsem.client.serde.(Avro|Protobuf)Serde([$].*)?")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "org.apache.avro..", "com.squareup..", "com.google.protobuf..", "okio..", "kotlin..");

  /** Avro's readers and grammars can take minutes for a client's schema, without a checkpoint. */
  @ArchTest
  static final ArchRule a_node_reads_avro_values_itself =
      noClasses()
          .that()
          .resideInAPackage(inside("wire.schema"))
          .should()
          .dependOnClassesThat()
          .haveNameMatching(
              "org[.]apache[.]avro[.](io[.].*|.*Datum.*|Resolver.*|SchemaCompatibility.*)");

  @ArchTest
  static final ArchRule maven_stays_behind_connect =
      noClasses()
          .that()
          .resideOutsideOfPackage(inside("tool.connect"))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.apache.maven..", "org.eclipse.aether..");

  @ArchTest
  static final ArchRule sharding_is_optional_for_the_client =
      noClasses()
          .that()
          .resideInAPackage(inside("client"))
          .and()
          .resideOutsideOfPackage(inside("client.sharding"))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("akka.cluster.sharding..", inside("client.sharding"));

  @ArchTest
  static final ArchRule persistence_is_optional_for_the_client =
      noClasses()
          .that()
          .resideInAPackage(inside("client"))
          .and()
          .resideOutsideOfPackage(inside("client..persistence"))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("akka.persistence..", inside("client..persistence"));

  @ArchTest
  static final ArchRule projections_are_optional =
      noClasses()
          .that()
          .resideOutsideOfPackage(inside("client.projection"))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("akka.projection..", inside("client.projection"));

  @ArchTest
  static final ArchRule only_the_client_uses_its_stages_and_cores =
      noClasses()
          .that()
          .resideOutsideOfPackage(inside("client"))
          .should()
          .dependOnClassesThat()
          .haveNameMatching(
              "dev.ritsem.client.internal.(?!admin|browse|connect|diagnostics|settings|transport).*");

  @ArchTest
  static final ArchRule junit_stays_in_the_test_kit =
      noClasses()
          .that()
          .resideOutsideOfPackage(inside("testkit"))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.junit..", "dev.ritsem.testkit..");

  @ArchTest
  static final ArchRule time_and_chance_are_handed_in =
      noClasses()
          .that()
          .resideOutsideOfPackages(inside("node"), inside("tool.cli"))
          .and()
          .doNotHaveSimpleName("SystemClock")
          .should()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(Math.class, "random")
          .orShould()
          .callMethod(java.time.Instant.class, "now")
          .orShould()
          .callMethod(java.util.UUID.class, "randomUUID")
          .orShould()
          .callMethod(java.util.concurrent.ThreadLocalRandom.class, "current")
          .orShould()
          .callConstructor(java.util.Random.class);

  /**
   * The default executor is the common pool, which the whole JVM shares and can have one thread.
   */
  @ArchTest
  static void asynchronous_stages_name_their_executor(JavaClasses all) {
    assertThat(
            all.stream()
                .flatMap(type -> type.getMethodCallsFromSelf().stream())
                .filter(call -> call.getName().endsWith("Async"))
                .filter(
                    call -> call.getTargetOwner().getPackageName().equals("java.util.concurrent"))
                .filter(call ->
                    call.getTarget().getRawParameterTypes().stream()
                        .noneMatch(parameter -> parameter.isEquivalentTo(Executor.class)))
                .map(JavaMethodCall::getDescription))
        .isEmpty();
  }

  @ArchTest
  static final ArchRule nobody_sleeps =
      noClasses()
          .should()
          .callMethod(Thread.class, "sleep", long.class)
          .orShould()
          .callMethod(Thread.class, "sleep", long.class, int.class);

  @ArchTest
  static final ArchRule json_of_clients_leaves_no_names_behind =
      noClasses()
          .that()
          .resideInAnyPackage(
              inside("broker.http"), inside("broker.registry"), inside("service"), inside("wire"))
          .should()
          .callConstructor(JsonFactory.class)
          .orShould()
          .callMethod(JsonFactory.class, "builder")
          .orShould()
          .callConstructor(ObjectMapper.class)
          .orShould()
          .callMethod(JsonMapper.class, "builder")
          .because("UntrustedJson makes them");

  /** Those of {@link String} take quadratic time on some letters, and clients choose texts. */
  @ArchTest
  static final ArchRule case_is_changed_in_linear_time =
      noClasses()
          .that()
          .resideOutsideOfPackage(inside("tool"))
          .should()
          .accessTargetWhere(
              target(nameMatching("to(Lower|Upper)Case")).and(targetOwner(type(String.class))))
          .because("LetterCase and SearchedText do it");

  @ArchTest
  static final ArchRule the_console_belongs_to_app =
      noClasses()
          .that()
          .resideOutsideOfPackages(inside("node"), inside("tool.cli"))
          .should()
          .accessField(System.class, "out")
          .orShould()
          .accessField(System.class, "err");

  @ArchTest
  static final ArchRule names_say_what_a_class_is =
      classes()
          .should()
          .haveNameNotMatching(
              ".*\\.(Abstract\\w*|\\w*(Util|Utils|Helper|Helpers|Manager|Impl|Common|Misc))");

  @ArchTest
  static final ArchRule subjects_of_the_metadata_form_no_cycle =
      slices().matching("dev.ritsem.broker.metadata.(*)..").should().beFreeOfCycles();

  /**
   * The two exceptions have their entry points in one package with the types that their parts
   * share.
   */
  @ArchTest
  static void the_parts_of_a_package_form_no_cycle(JavaClasses all) {
    slices()
        .matching("dev.ritsem.(**)")
        .should()
        .beFreeOfCycles()
        .check(all.that(resideOutsideOfPackages(inside("client"), inside("node"))));
  }

  /** Their types are public for {@code replication.hosting} only. */
  @ArchTest
  static final ArchRule the_actors_of_a_replica_are_used_through_partition =
      noClasses()
          .that()
          .resideOutsideOfPackage(inside("broker.replication"))
          .should()
          .dependOnClassesThat()
          .haveNameMatching(
              "dev.ritsem.broker.replication.replica.(LogOwner|LogOwnerCommand|ReplicaHandle|ReplicaEntity)(\\$.*)?");

  private static String inside(String name) {
    return "dev.ritsem." + name + "..";
  }
}
