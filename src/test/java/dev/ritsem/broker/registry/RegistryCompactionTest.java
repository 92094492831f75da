package dev.ritsem.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is permanently deleted is charged to no user, so compaction must remove all of it. */
class RegistryCompactionTest {
  private final RegistryInMemory registry = new RegistryInMemory();

  @ParameterizedTest
  @ValueSource(strings = {"/subjects/gone", "/subjects/gone/versions/1"})
  void aPermanentlyDeletedSubjectLeavesNoRecord(String path) {
    registry.register("gone", "\"int\"");
    registry.put("/config/gone", "{\"compatibility\":\"NONE\"}");
    registry.put("/mode/gone", "{\"mode\":\"READWRITE\"}");
    registry.delete("/subjects/gone");

    assertThat(registry.delete(path + "?permanent=true")).startsWith("200 ");

    assertThat(registry.compacted()).noneMatch(record -> record.getKey().contains("gone"));
  }

  @Test
  void compactingAnyKeysRestoresNothing() {
    registry.register("a", "\"int\"");
    registry.register("a", "\"long\"");
    registry.delete("/subjects/a");
    assertThat(registry.delete("/subjects/a/versions/2?permanent=true")).startsWith("200 ");
    assertCompactionChangesNothing();

    assertThat(registry.delete("/subjects/a?permanent=true")).startsWith("200 ");
    assertCompactionChangesNothing();

    registry.register("a", "\"string\"");
    assertCompactionChangesNothing();
  }

  private void assertCompactionChangesNothing() {
    List<String> keys = registry.log().stream().map(Map.Entry::getKey).distinct().toList();
    List<Map.Entry<String, String>> kept = registry.compacted();
    for (int chosen = 0; chosen < (1 << keys.size()); chosen++) {
      List<Map.Entry<String, String>> log = new ArrayList<>();
      for (Map.Entry<String, String> record : registry.log()) {
        if ((chosen & (1 << keys.indexOf(record.getKey()))) == 0 || kept.contains(record)) {
          log.add(record);
        }
      }
      assertThat(versions(registry.replay(log))).isEqualTo(versions(registry.state()));
    }
  }

  private static List<SchemaVersion> versions(RegistryState state) {
    return state.subjects().values().stream().flatMap(subject -> subject.all().stream()).toList();
  }
}
