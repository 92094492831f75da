package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.PeakMemory;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompatibilityLevelTest {
  /** The first version is a long, the second a string. */
  @ParameterizedTest
  @CsvSource({
    "NONE, int, ''",
    "BACKWARD, string, ''",
    "BACKWARD, double, 2",
    "BACKWARD_TRANSITIVE, string, 1",
    "FORWARD, string, ''",
    "FORWARD, int, 2",
    "FORWARD_TRANSITIVE, string, 1",
    "FULL, string, ''",
    "FULL, int, 2",
    "FULL_TRANSITIVE, string, 1",
  })
  void comparesWithTheVersionsOfTheLevel(
      CompatibilityLevel level, String type, String problemsWithVersion) throws Exception {
    var versions = new TreeMap<>(Map.of(1, avro("long"), 2, avro("string")));

    List<String> problems = problems(level, type, versions);

    if (problemsWithVersion.isEmpty()) {
      assertThat(problems).isEmpty();
    } else {
      assertThat(problems)
          .isNotEmpty()
          .allMatch(one -> one.contains("ersion " + problemsWithVersion));
    }
  }

  @Test
  void eachDirectionIsAskedForItself() throws Exception {
    var versions = new TreeMap<>(Map.of(1, avro("long")));

    assertThat(problems(CompatibilityLevel.BACKWARD, "double", versions)).isEmpty();
    assertThat(problems(CompatibilityLevel.FORWARD, "double", versions))
        .singleElement()
        .asString()
        .startsWith("Version 1 cannot read data written with the new schema: ");
    assertThat(problems(CompatibilityLevel.FORWARD, "int", versions)).isEmpty();
    assertThat(problems(CompatibilityLevel.FULL, "int", versions))
        .singleElement()
        .asString()
        .startsWith("The new schema cannot read data written with version 1: ");
  }

  @Test
  void everyLevelAcceptsTheFirstSchemaAndTheSameAgain() throws Exception {
    for (CompatibilityLevel level : CompatibilityLevel.values()) {
      assertThat(problems(level, "int", new TreeMap<>())).isEmpty();
      assertThat(problems(level, "int", new TreeMap<>(Map.of(7, avro("int"))))).isEmpty();
    }
    assertThat(Set.of(CompatibilityLevel.values())).hasSize(7);
  }

  private static List<String> problems(
      CompatibilityLevel level, String type, NavigableMap<Integer, ParsedSchema> versions)
      throws InvalidSchemaException {
    NavigableMap<Integer, Supplier<ParsedSchema>> readers = new TreeMap<>();
    versions.forEach((number, schema) -> readers.put(number, () -> schema));
    return level.problems(avro(type), readers, CompatibilityPolicy.STRICT, PeakMemory.uncharged());
  }

  private static ParsedSchema avro(String type) throws InvalidSchemaException {
    return SchemaType.AVRO.parse('"' + type + '"', List.of());
  }
}
