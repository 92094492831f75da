package dev.ritsem;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The public API is what is visible in three folders, outside of their {@code internal} packages.
 */
class PublicApiTest {
  private static final Path LISTING = Path.of("docs/reference/public-api.txt");

  /** The libraries' types that have other names in the published artifacts. */
  private static final Pattern RELOCATED =
      Pattern.compile(
          "io\\.netty\\.|org\\.apache\\.kafka\\.[a-z.]*\\.(internals?|message|network|protocol|requests|utils)\\.");

  private static final List<Class<?>> TYPES =
      new ClassFileImporter()
              .withImportOption(new ImportOption.DoNotIncludeTests())
              .withImportOption(location -> !location.contains("/internal/"))
              .importPackages("dev.ritsem.client", "dev.ritsem.node", "dev.ritsem.testkit")
              .stream()
              .<Class<?>>map(JavaClass::reflect)
              .filter(PublicApiTest::isVisible)
              .sorted(Comparator.comparing(Class::getName))
              .toList();

  @Test
  void publicSignaturesMentionOnlyPublicTypes() {
    List<String> names = TYPES.stream().map(Class::getName).toList();
    Pattern own = Pattern.compile("dev\\.ritsem\\.[a-z.]+[A-Z][\\w$]*");

    assertThat(TYPES.stream().flatMap(PublicApiTest::signatures))
        .hasSizeGreaterThan(500)
        .filteredOn(signature ->
            RELOCATED.matcher(signature).find()
                || !own.matcher(signature)
                    .results()
                    .map(MatchResult::group)
                    .allMatch(names::contains))
        .isEmpty();
  }

  @Test
  void theListingShowsTheApi() throws IOException {
    String listing = TYPES.stream().map(PublicApiTest::describe).collect(joining("\n"));
    if (Boolean.getBoolean("ritsem.docs.update")) {
      Files.writeString(LISTING, listing);
    }

    assertThat(LISTING)
        .as("if the change is intended: mvn -B test -Dtest=PublicApiTest -Dritsem.docs.update=true")
        .hasContent(listing);
  }

  @Test
  void theCompatibilityPromiseNamesEveryPublicPackage() throws IOException {
    String promise = Files.readString(Path.of("docs/reference/versioning.md"));

    assertThat(
            Pattern.compile("(?m)^\\| `(dev\\.ritsem[a-z.]+)`")
                .matcher(promise)
                .results()
                .map(row -> row.group(1)))
        .hasSameElementsAs(TYPES.stream().map(Class::getPackageName).toList());
  }

  /** The declaration of a type, and its members without their packages. */
  private static String describe(Class<?> type) {
    return declaration(type).replaceFirst("^public ", "")
        + "\n"
        + members(type)
            .map(member -> member.replace(type.getName() + ".", ""))
            .map(member -> "  " + member.replaceAll("^public |\\b([a-z][a-z0-9]*\\.)+", "") + "\n")
            .sorted()
            .collect(joining());
  }

  private static Stream<String> signatures(Class<?> type) {
    return Stream.concat(Stream.of(declaration(type)), members(type));
  }

  private static String declaration(Class<?> type) {
    String supertypes =
        Stream.concat(
                Stream.of(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
            .filter(Objects::nonNull)
            .map(Type::getTypeName)
            .filter(name -> !name.matches("java.lang.(Object|Record|Enum<.*)"))
            .collect(joining(", "));
    // Only later JDKs print these modifiers.
    return type.toGenericString().replaceAll("(non-)?sealed ", "")
        + (supertypes.isEmpty() ? "" : " : " + supertypes);
  }

  private static Stream<String> members(Class<?> type) {
    return Stream.<Member[]>of(
            type.getDeclaredFields(), type.getDeclaredConstructors(), type.getDeclaredMethods())
        .flatMap(Stream::of)
        .filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic())
        .filter(member -> !member.getName().matches("equals|hashCode|toString"))
        .map(member ->
            member instanceof Executable code
                ? code.toGenericString()
                : ((Field) member).toGenericString());
  }

  private static boolean isVisible(Class<?> type) {
    return isVisible(type.getModifiers())
        && (type.getEnclosingClass() == null || isVisible(type.getEnclosingClass()));
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }
}
