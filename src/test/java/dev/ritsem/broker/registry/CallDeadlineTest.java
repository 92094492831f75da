package dev.ritsem.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.concurrent.Heap;
import dev.ritsem.base.limit.HeapGuard;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.Clock;
import dev.ritsem.testing.ManualClock;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A subject with 20 versions, each of which takes a second to process. */
class CallDeadlineTest {
  private static final String TIMED_OUT = "500 {\"error_code\":50002,";

  private final RegistryInMemory registry = new RegistryInMemory();

  private static final class TickingClock implements Clock {
    private long seconds;

    @Override
    public long nowMs() {
      return TimeUnit.SECONDS.toMillis(seconds);
    }

    @Override
    public long nanoTime() {
      return TimeUnit.SECONDS.toNanos(seconds++);
    }
  }

  @BeforeEach
  void registerVersions() {
    for (int i = 1; i <= 20; i++) {
      assertThat(registry.register("a", schema(i))).startsWith("200 ");
    }
    registry.useClock(new TickingClock());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/compatibility/subjects/a/versions?level=FULL_TRANSITIVE",
        "/subjects/a",
        "/subjects/a/versions"
      })
  void comparingWithAllVersionsTimesOut(String path) {
    assertThat(registry.post(path, RegistryInMemory.body(schema(21)))).startsWith(TIMED_OUT);
    assertThat(registry.get("/subjects/a/versions/21")).startsWith("404 ");
  }

  @Test
  void callsThatParseFewVersionsSucceed() {
    assertThat(registry.register("a", schema(1))).startsWith("200 ");
    assertThat(registry.get("/schemas")).startsWith("200 ");
    assertThat(
            registry.post("/compatibility/subjects/a/versions", RegistryInMemory.body(schema(21))))
        .isEqualTo("200 {\"is_compatible\":true}");
  }

  /** The versions together leave more garbage than an ordinary operation may allocate. */
  @Test
  @Tag("pre-merge")
  void aSmallSchemaIsComparedWithManyVersionsWhileTheHeapIsFull() {
    RegistryInMemory many = new RegistryInMemory();
    String fields =
        IntStream.range(0, 50)
            .mapToObj("{\"name\":\"g%d\",\"type\":\"int\"},"::formatted)
            .collect(Collectors.joining("", "[", ""));
    for (int i = 1; i <= 60; i++) {
      assertThat(many.register("a", schema(i).replace("[", fields))).startsWith("200 ");
    }
    HeapGuard guard = new HeapGuard(new AlwaysFull(), new ManualClock(0));
    PeakMemory memory = new MemoryBudget(100_000_000, guard).newPeakMemory("ada");

    String reply = memory.guarded(() -> many.register("a", schema(61).replace("[", fields)));

    assertThat(reply).startsWith("200 ");
  }

  private static final class AlwaysFull implements Heap {
    @Override
    public boolean isFullerThan(double share) {
      return true;
    }

    @Override
    public boolean isFullerWithGarbageThan(double share) {
      return true;
    }

    @Override
    public long allocatedByThisThread() {
      return Heap.REAL.allocatedByThisThread();
    }

    @Override
    public void collect() {}
  }

  private static String schema(int version) {
    return "{'type':'record','name':'R','fields':[{'name':'f%d','type':'int','default':0}]}"
        .formatted(version)
        .replace('\'', '"');
  }

  @Test
  void theMetadataOfAVersionAreParsedOnceForAllKeys() {
    RegistryInMemory one = new RegistryInMemory();
    String body =
        "{\"metadata\":{\"properties\":{\"a\":\"1\",\"b\":\"2\"}},"
            + RegistryInMemory.body(schema(1)).substring(1);
    assertThat(one.post("/subjects/a/versions", body)).startsWith("200 ");
    one.useClock(new TickingClock());
    String path = "/subjects/a/metadata?key=a&value=1" + "&key=b&value=2&key=c&value=".repeat(20);

    assertThat(one.get(path)).startsWith("200 ");
    assertThat(one.get(path + "&key=a&value=2")).startsWith("404 ");
  }

  @Test
  void searchingTheMetadataOfAllVersionsTimesOut() {
    assertThat(registry.get("/subjects/a/metadata?key=owner&value=ada")).startsWith(TIMED_OUT);
  }

  @Test
  void findingTheRecordNamesOfManySchemasTimesOut() {
    RegistryCall call =
        ValidationReads.call(
            ValidationReads.PROBLEMS,
            Map.of(
                ValidationReads.TOPIC,
                "t",
                ValidationReads.PART,
                "value",
                ValidationReads.SUBJECTS,
                "RECORD"),
            IntStream.rangeClosed(1, 20).boxed());

    assertThat(registry.answer(ValidationReads.PROBLEMS, call)).startsWith(TIMED_OUT);
  }
}
