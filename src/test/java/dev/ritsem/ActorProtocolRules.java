package dev.ritsem;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Akka's builders do not check that an actor handles each message of its protocol. Two checks
 * together do: each message {@code Name} of an actor's sealed {@code Command} has a method {@code
 * onName} in one of the actor's states (here), and a private method that is written but not
 * registered is unused, which the compiler reports.
 */
class ActorProtocolRules {
  private static final String PROTOCOL = "Command";

  private static final DescribedPredicate<JavaClass> ARE_ACTORS =
      DescribedPredicate.describe("are actors", ActorProtocolRules::isActor);

  @ArchTest
  static final ArchRule every_message_of_a_protocol_is_a_record_and_has_a_handler =
      ArchRuleDefinition.classes()
          .that(ARE_ACTORS)
          .should(haveAHandlerForEachMessage())
          .allowEmptyShould(true);

  @ArchTest
  static void the_rule_sees_the_actors(JavaClasses all) {
    List<String> actors =
        all.stream().filter(ActorProtocolRules::isActor).map(JavaClass::getSimpleName).toList();
    assertThat(actors).contains("LogOwner", "ReplicaEntity", "ReplicaSupervisor");
  }

  private static boolean behaves(JavaClass type) {
    return type.getAllRawSuperclasses().stream()
        .anyMatch(parent -> parent.getPackageName().startsWith("akka."));
  }

  private static boolean isActor(JavaClass type) {
    return behaves(type)
        && !type.getModifiers().contains(JavaModifier.ABSTRACT)
        && protocol(type) != null;
  }

  private static Optional<JavaClass> protocol(JavaClass actor) {
    String name = actor.getName() + "$" + PROTOCOL;
    return actor.getAllInvolvedRawTypes().stream()
        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
        .map(dependency -> dependency.getTargetClass())
        .filter(type -> type.getName().equals(name))
        .findFirst();
  }

  /** An actor's class, and those of its other behaviors, which have the same protocol. */
  private static Stream<JavaClass> statesOf(JavaClass actor, Optional<JavaClass> protocol) {
    return Stream.concat(
        Stream.of(actor),
        actor.getPackage().getClasses().stream()
            .filter(ActorProtocolRules::behaves)
            .filter(other ->
                other.getSuperclass().stream()
                    .flatMap(parent -> parent.getAllInvolvedRawTypes().stream())
                    .anyMatch(type -> Optional.of(type).equals(protocol))));
  }

  private static ArchCondition<JavaClass> haveAHandlerForEachMessage() {
    return new ArchCondition<>("have a record and a method on<Name> for each message") {
      @Override
      public void check(JavaClass actor, ConditionEvents events) {
        Optional<JavaClass> messages = protocol(actor);
        List<String> methods =
            statesOf(actor, messages)
                .flatMap(state -> state.getMethods().stream())
                .map(JavaMethod::getName)
                .toList();
        messages.stream()
            .flatMap(protocol -> protocol.getAllSubclasses().stream())
            .filter(message -> !message.isInterface())
            .forEach(message -> {
              String handler = "on" + message.getSimpleName();
              events.add(
                  new SimpleConditionEvent(
                      message,
                      message.isRecord() && methods.contains(handler),
                      "%s handles %s in %s"
                          .formatted(actor.getSimpleName(), message.getSimpleName(), handler)));
            });
      }
    };
  }
}
