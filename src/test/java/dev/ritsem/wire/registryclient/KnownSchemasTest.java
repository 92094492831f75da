package dev.ritsem.wire.registryclient;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.SystemClock;
import java.io.FileNotFoundException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KnownSchemasTest {
  @Test
  void aSchemaWithoutMemoryDoesNotKeepOthersFromBeingRead() {
    MemoryBudget budget = new MemoryBudget(10 << 20);
    List<Integer> asked = new ArrayList<>();
    SchemaDecoderTest.ImmediateSource source =
        id -> {
          asked.add(id);
          try (PeakMemory memory = budget.newPeakMemory("eve")) {
            memory.hold(PeakMemory.Buffer.SCHEMA, id == 5 ? 1 << 30 : 1);
          }
          throw new FileNotFoundException("no schema " + id);
        };
    KnownSchemas schemas =
        new KnownSchemas(
            account -> source,
            1 << 20,
            budget,
            new AttemptThreads(Runnable::run, Runnable::run, SystemClock.INSTANCE),
            Duration.ofMinutes(1),
            SystemClock.INSTANCE);

    assertThat(schemas.read("eve", List.of(5, 9))).isCompleted();

    assertThat(asked).containsExactly(5, 9);
    assertThat(schemas.find("eve", 5))
        .extracting(KnownSchemas.Schema::isUnavailable)
        .isEqualTo(true);
  }
}
