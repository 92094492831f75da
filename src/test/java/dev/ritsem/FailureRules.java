package dev.ritsem;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.TryCatchBlock;
import com.tngtech.archunit.junit.ArchTest;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** No failure within a node ends something unnoticed. See docs/internals/supervision.md. */
class FailureRules {
  private static final List<String> OUTSIDE_OF_NODES = List.of("tool.cli.", "client.", "testkit.");

  /** Methods that report a full heap, or end with a call of one. */
  private static final Set<String> REPORTING =
      Set.of(
          "HeapExhaustion.report",
          "Callbacks.log",
          "ErrorContainment.failure",
          "HttpConnection.exceptionCaught",
          "LogOwner.fail",
          "RequestTask.failed");

  @ArchTest
  static void whoever_catches_errors_reports_a_full_heap(JavaClasses all) {
    assertThat(
            classesWith(
                all,
                unit ->
                    catchesErrors(unit)
                        && !accesses(unit, call -> REPORTING.contains(nameOf(call)))))
        .as("classes that may pass the error on instead")
        .containsOnly("NodeAssembly", "ResponseErrors", "RestartingNode");
  }

  @ArchTest
  static void top_level_actors_are_watched(JavaClasses all) {
    assertThat(
            classesWith(
                all, unit -> accesses(unit, call -> call.getName().equals("systemActorOf"))))
        .as("besides the tree's root, only actors that exist before or after a node")
        .containsOnly("SupervisionTree", "VoterDiscovery", "LastToLeave");
  }

  @ArchTest
  static void named_children_are_watched(JavaClasses all) {
    assertThat(
            classesWith(
                all, unit -> accesses(unit, call -> nameOf(call).equals("ActorContext.spawn"))))
        .containsOnly("Supervised", "ReplicaEntity");
  }

  /** Parts of the heap that each class picks for itself add up to several heaps. */
  @ArchTest
  static void the_heap_is_divided_in_few_places(JavaClasses all) {
    assertThat(
            classesWith(
                all, unit -> accesses(unit, call -> nameOf(call).equals("Runtime.maxMemory"))))
        .containsOnly("MemoryArea", "OperationLimit", "SocketServerSettings", "HeapExhaustion");
  }

  /** Jackson's usual factories keep thousands of member names for good, whatever their length. */
  @ArchTest
  static void names_from_clients_are_not_remembered(JavaClasses all) {
    Set<String> usual =
        Set.of(
            "JsonMapper.builder",
            "JsonMapper.<init>",
            "ObjectMapper.<init>",
            "JsonFactory.<init>",
            "CBORFactory.<init>");
    assertThat(
            classesWith(
                all,
                unit ->
                    unit.getCallsFromSelf().stream()
                        .anyMatch(call ->
                            usual.contains(nameOf(call))
                                && call.getTarget().getRawParameterTypes().isEmpty())))
        .as("classes that read only names of the node, an operator or a tool's user")
        .containsOnly(
            "AwsRole",
            "BackupArchive",
            "BodySchemas",
            "ImageFormat",
            "ReplicaEventSerializer",
            "SubjectDocument");
  }

  /** An exception would end the repetition without a word. */
  @ArchTest
  static void periodic_tasks_survive_their_failures(JavaClasses all) {
    Set<String> scheduling = Set.of("scheduleWithFixedDelay", "scheduleAtFixedRate");
    assertThat(
            classesWith(
                all,
                unit ->
                    accesses(unit, call -> scheduling.contains(call.getName()))
                        && !accesses(unit, call -> nameOf(call).equals("PeriodicTask.of"))))
        .isEmpty();
  }

  private static boolean catchesErrors(JavaCodeUnit unit) {
    return unit.getTryCatchBlocks().stream()
        .map(TryCatchBlock::getCaughtThrowables)
        .flatMap(Set::stream)
        .anyMatch(type -> type.isEquivalentTo(Error.class));
  }

  private static boolean accesses(JavaCodeUnit unit, Predicate<JavaAccess<?>> matches) {
    return unit.getAccessesFromSelf().stream().anyMatch(matches);
  }

  private static String nameOf(JavaAccess<?> call) {
    return call.getTargetOwner().getSimpleName() + "." + call.getName();
  }

  private static Stream<String> classesWith(JavaClasses all, Predicate<JavaCodeUnit> matches) {
    return all.stream()
        .filter(type ->
            OUTSIDE_OF_NODES.stream()
                .noneMatch(part -> type.getName().startsWith("dev.ritsem." + part)))
        .filter(type -> type.getCodeUnits().stream().anyMatch(matches))
        .map(JavaClass::getSimpleName);
  }
}
