package dev.ritsem.wire.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("pre-merge")
class NamedSchemaTest {
  @Test
  void globalIdsWithEqualHashesAreToldApartQuickly() {
    List<NamedSchema> schemas =
        IntStream.range(0, 200_000).mapToObj(i -> NamedSchema.of(new UUID(i, i))).toList();
    assertThat(schemas.get(0)).hasSameHashCodeAs(schemas.get(1));

    int distinct =
        assertTimeoutPreemptively(Duration.ofSeconds(10), () -> new HashSet<>(schemas).size());

    assertThat(distinct).isEqualTo(schemas.size());
  }
}
