package dev.ritsem.service.rest.produce;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.service.rest.format.SchemaChoice;
import dev.ritsem.service.rest.format.SchemaChoice.Strategy;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.schema.SchemaType;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What is refused before it is copied into a call of the registry. */
class SchemaFinderTest {
  private static final String LONG_NAME = "s".repeat(10_241);

  private final SchemaFinder finder =
      new SchemaFinder(
          new RemoteRegistry(
              (broker, api, request, version) ->
                  CompletableFuture.failedFuture(new IllegalStateException("was called")),
              new BrokerId(1)),
          "rides",
          new AttemptThreads(Runnable::run, Runnable::run, new ManualClock(0)).of("ada"));

  @Test
  void aTextThatIsTooLong() {
    String text = " ".repeat(SchemaType.LENGTH_MAX + 1);

    assertRefused(
        choice(SchemaType.AVRO, Strategy.TOPIC_NAME, text), 42_201, "1,000,001 characters");
  }

  @Test
  void aSubjectThatIsTooLong() {
    assertRefused(
        new SchemaChoice(null, LONG_NAME, Strategy.TOPIC_NAME, null, null, null), 42_209, "10,240");
  }

  @Test
  void aRecordNameThatIsTooLongForASubject() {
    String text = "{\"title\":\"%s\"}".formatted(LONG_NAME);

    assertRefused(choice(SchemaType.JSON, Strategy.RECORD_NAME, text), 42_209, "10,240");
  }

  @Test
  void aTextThatIsTooHeavyToBeParsedForItsName() {
    String text = "message M { %s }".formatted("map<a,b> c=1;".repeat(50_000));

    assertRefused(
        choice(SchemaType.PROTOBUF, Strategy.RECORD_NAME, text), 42_201, "bytes of memory");
  }

  private static SchemaChoice choice(SchemaType type, Strategy strategy, String text) {
    return new SchemaChoice(type, null, strategy, null, null, text);
  }

  private void assertRefused(SchemaChoice choice, int code, String reason) {
    Throwable failure =
        finder
            .find(choice, "value", PeakMemory.uncharged())
            .handle((found, thrown) -> CompletionCause.of(thrown))
            .toCompletableFuture()
            .join();

    assertThat(failure)
        .hasMessageContaining(reason)
        .isInstanceOfSatisfying(
            RegistryException.class, refusal -> assertThat(refusal.code()).isEqualTo(code));
  }
}
