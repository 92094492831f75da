package dev.ritsem.wire.registryclient;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.RetainedHeap;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReaderPermissionsTest {
  private final ManualClock clock = new ManualClock(0);
  private boolean isAllowed = true;

  private final RemoteRegistry registry =
      new RemoteRegistry(
          (broker, api, request, version) ->
              CompletableFuture.completedFuture(
                  RegistryReply.json(isAllowed ? List.of("rides") : List.of()).toEnvelope()),
          new BrokerId(1));

  private final ReaderPermissions reader = new ReaderPermissions(registry, clock);

  private static void request(ReaderPermissions reader, int first, int last) {
    assertThat(reader.request(IntStream.rangeClosed(first, last).boxed().toList())).isCompleted();
  }

  @Test
  void theAnswersStayWithinWhatAReaderIsCharged() {
    long empty = RetainedHeap.of(reader);

    request(reader, 1, 3_000);

    assertThat(RetainedHeap.of(reader) - empty).isLessThanOrEqualTo(SchemaDecoder.READER_BYTES_MAX);
  }

  @Test
  void aRevokedPermissionAppliesToTheNextReader() {
    request(reader, 1, 1);
    isAllowed = false;

    ReaderPermissions next = new ReaderPermissions(registry, clock);

    assertThat(next.mayRead(1)).isNull();
    request(next, 1, 1);
    assertThat(next.mayRead(1)).isFalse();
  }

  @Test
  void onlyARefusalIsRequestedAgain() {
    request(reader, 1, 1);
    isAllowed = false;
    request(reader, 2, 2);

    clock.advanceMs(Duration.ofNanos(KnownSchemas.RETRY_NANOS).toMillis() - 1);
    assertThat(reader.mayRead(2)).isFalse();
    clock.advanceMs(1);
    assertThat(reader.mayRead(2)).isNull();
    assertThat(reader.mayRead(1)).isTrue();

    isAllowed = true;
    request(reader, 2, 2);
    assertThat(reader.mayRead(2)).isTrue();
  }

  @Test
  void theLeastRecentlyUsedAnswerIsEvictedAndTheOthersKeepTheirIds() {
    for (int id = 1; id <= 1_000; id++) {
      isAllowed = id % 3 == 0;
      request(reader, id, id);
    }
    assertThat(reader.mayRead(1)).isFalse();

    request(reader, 1_001, 1_001);

    for (int id = 1; id <= 1_001; id++) {
      assertThat(reader.mayRead(id)).isEqualTo(id == 2 ? null : Boolean.valueOf(id % 3 == 0));
    }
  }
}
