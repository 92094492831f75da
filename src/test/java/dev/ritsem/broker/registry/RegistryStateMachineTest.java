package dev.ritsem.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.StateMachineDriver;
import dev.ritsem.broker.registry.RegistryEvent.SchemaStored;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.QuietLogs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLogs.class)
class RegistryStateMachineTest {
  private final StateMachineDriver<RegistryEvent, RegistryRequest<?>, RegistryStateMachine> driver =
      new StateMachineDriver<>(
          RegistryStateMachine.ENTITY,
          entity -> new RegistryStateMachine(Long.MAX_VALUE, () -> false),
          new RegistryRecordFormat(new ManualClock(0)));

  private <R> Answer<CompletionStage<R>> tell(Function<RegistryState, RegistryDecision<R>> decide) {
    Answer<CompletionStage<R>> answer = new Answer<>();
    driver.tell(new RegistryRequest<>(decide, answer));
    return answer;
  }

  @Test
  void aSubjectThatIsTooLargeForOneBatchIsDeletedByVersion() {
    driver.limitBatches(6_000);
    driver.limitWrites(6_000);
    String subject = "s".repeat(1_000);
    SchemaContent content = new SchemaContent(SchemaContent.AVRO, "\"int\"", List.of(), null, null);
    for (int i = 1; i <= 5; i++) {
      SchemaVersion version =
          new SchemaVersion(subject, i, i, content.guid(), content, true, Map.of());
      tell(state -> new RegistryDecision<>(List.of(new SchemaStored(version)), true));
    }

    assertThat(tell(state -> SchemaControl.deleteSubject(state, subject, true)).response())
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("one by one");
    assertThat(tell(state -> SchemaControl.deleteVersion(state, subject, 5, true)).response())
        .isCompletedWithValue(5);
    assertThat(tell(state -> SchemaControl.deleteSubject(state, subject, true)).response())
        .isCompletedWithValue(List.of(1, 2, 3, 4));
  }

  @Test
  void aSchemaWhoseRecordExceedsABatchIsRefusedAsTooLarge() {
    driver.limitBatches(6_000);
    driver.limitWrites(6_000);
    String text = "\"int\"" + " ".repeat(6_000);
    SchemaContent content = new SchemaContent(SchemaContent.AVRO, text, List.of(), null, null);
    SchemaVersion version = new SchemaVersion("s", 1, 1, content.guid(), content, false, Map.of());

    assertThat(
            tell(state -> new RegistryDecision<>(List.of(new SchemaStored(version)), true))
                .response())
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContainingAll("Nothing was stored", "max.message.bytes");
    assertThat(tell(state -> RegistryDecision.of(state.isEmpty())).response())
        .isCompletedWithValue(true);
  }

  @Test
  void failedRequestsLogAFewLinesWithAName() {
    try (CapturedLog log =
        new CapturedLog("dev.ritsem.broker.coordinator.StateMachineCore", Level.ERROR)) {
      for (int i = 0; i < 30; i++) {
        tell(state -> {
          throw new IllegalStateException("a bug");
        });
      }
      assertThat(log.lines())
          .hasSize(10)
          .allMatch(line -> line.contains("RegistryStateMachine: request failed"));
    }
  }
}
