package dev.ritsem.node.internal.feature;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import dev.ritsem.broker.server.RequestHandler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A feature knows only the features that its constructor takes. That holds for the feature object,
 * the request handlers that it makes, and its packages below {@code coordinator}: each of them
 * belongs to the first feature of the list that uses it.
 */
public class FeatureRules {
  private static final String COORDINATORS = "dev.ritsem.broker.coordinator.";

  @ArchTest
  static void a_feature_knows_only_the_features_that_its_constructor_takes(JavaClasses all) {
    Map<JavaClass, Set<JavaClass>> parts = parts(all);
    assertThat(parts.values()).as("the rule sees what belongs to features").noneMatch(Set::isEmpty);

    parts.forEach((feature, own) ->
        parts.forEach((other, foreign) -> {
          if (!feature.equals(other) && !takes(feature, other)) {
            assertThat(
                    dependencies(own)
                        .filter(used -> foreign.contains(used.getTargetClass()))
                        .map(Dependency::getDescription))
                .as("%s does not take %s", feature.getSimpleName(), other.getSimpleName())
                .isEmpty();
          }
        }));
  }

  @ArchTest
  static void every_feature_is_in_the_list(JavaClasses all) {
    assertThat(all.stream().filter(FeatureRules::isFeature).map(JavaClass::getFullName))
        .containsExactlyInAnyOrderElementsOf(
            NodeFeatures.all().stream().map(feature -> feature.getClass().getName()).toList());
  }

  private static boolean isFeature(JavaClass one) {
    return !one.isInterface() && one.isAssignableTo(Feature.class);
  }

  private static boolean takes(JavaClass feature, JavaClass other) {
    return feature.getConstructors().stream()
        .anyMatch(constructor -> constructor.getRawParameterTypes().contains(other));
  }

  /** The classes that belong to each feature. */
  private static Map<JavaClass, Set<JavaClass>> parts(JavaClasses all) {
    Map<String, JavaClass> packages = new HashMap<>();
    Map<JavaClass, Set<JavaClass>> parts = new HashMap<>();
    for (Feature listed : NodeFeatures.all()) {
      JavaClass feature = all.get(listed.getClass());
      Set<JavaClass> nested =
          all.stream()
              .filter(one -> one.getFullName().startsWith(feature.getFullName()))
              .collect(Collectors.toSet());
      dependencies(nested)
          .map(used -> used.getTargetClass().getPackageName())
          .filter(used -> used.startsWith(COORDINATORS))
          .forEach(used -> packages.putIfAbsent(subject(used), feature));
      parts.put(
          feature,
          all.stream()
              .filter(one ->
                  nested.contains(one)
                      || feature.equals(packages.get(subject(one.getPackageName())))
                      || makes(nested, one))
              .collect(Collectors.toSet()));
    }
    return parts;
  }

  /** The package below {@code coordinator} without those below it. */
  private static String subject(String name) {
    return name.startsWith(COORDINATORS)
        ? List.of(name.substring(COORDINATORS.length()).split("\\.")).get(0)
        : "";
  }

  private static boolean makes(Set<JavaClass> feature, JavaClass one) {
    return one.isAssignableTo(RequestHandler.class)
        && feature.stream()
            .flatMap(part -> part.getConstructorCallsFromSelf().stream())
            .anyMatch(call -> call.getTargetOwner().equals(one));
  }

  private static Stream<Dependency> dependencies(Set<JavaClass> classes) {
    return classes.stream().flatMap(one -> one.getDirectDependenciesFromSelf().stream());
  }
}
