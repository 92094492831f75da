package dev.ritsem.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.registry.RegistryEvent.SchemaStored;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SchemaUsersTest {
  private static final SubjectAndVersion USED = new SubjectAndVersion("a", 1);

  private RegistryState state = RegistryState.EMPTY;

  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void sharedReferencesAreNotScannedForEachVersion() {
    SchemaContent content = withReferences(300_000);
    for (int i = 0; i < 10_000; i++) {
      store("s" + i, content);
    }
    SubjectAndVersion other = new SubjectAndVersion("other", 1);

    assertThat(state.usersOf(Set.of(other))).isEmpty();
    assertThat(state.usersOf(Set.of(USED)).count()).isEqualTo(10_000);
    assertThat(state.unusedOf(List.of(USED, other))).containsExactly(other);
  }

  @Test
  void aSharedContentRefersToTheContextOfEachVersion() {
    SchemaContent content = withReferences(1);
    List.of(":.x:b", ":.x:c", "d").forEach(subject -> store(subject, content));

    assertThat(state.usersOf(Set.of(USED))).extracting(SchemaVersion::subject).containsExactly("d");
    assertThat(state.unusedOf(List.of(USED))).isEmpty();
  }

  @Test
  void aVersionThatUsesItselfHidesNoOtherUser() {
    SchemaContent content = withReferences(1);
    store("a", content);
    assertThat(state.unusedOf(List.of(USED))).containsExactly(USED);

    store("b", content);
    assertThat(state.unusedOf(List.of(USED))).isEmpty();
  }

  private static SchemaContent withReferences(int count) {
    return new SchemaContent(
        SchemaContent.AVRO,
        "\"int\"",
        Collections.nCopies(count, new SchemaReference("A", "a", 1)),
        null,
        null);
  }

  private void store(String subject, SchemaContent content) {
    state =
        state.with(
            new SchemaStored(
                new SchemaVersion(subject, 1, 1, new UUID(1, 1), content, false, Map.of())));
  }
}
