package dev.ritsem.broker.replication.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.replication.journal.JournalEntry.Event;
import dev.ritsem.broker.replication.journal.JournalStore.StoredEvent;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of the local journal: reading, recovery and compaction. */
class JournalStoreTest {
  private static final int SEGMENT_BYTES = 8 * 1024;
  private static final int EVENT_BYTES = 200;

  @TempDir Path home;

  @SuppressWarnings("NullAway.Init")
  private JournalStore store;

  @BeforeEach
  void open() throws IOException {
    store = open(disk(), home.resolve("journal"), SEGMENT_BYTES);
  }

  private static JournalStore open(Disk disk, Path directory, int segmentBytes) throws IOException {
    return JournalStore.open(
        new JournalStore.Parts(
            disk, directory, new ManualClock(1), segmentBytes, new JournalRepairs()),
        Map.of());
  }

  @AfterEach
  void close() throws IOException {
    store.close();
  }

  private static Disk disk() {
    return NioDisk.INSTANCE;
  }

  private void reopen() throws IOException {
    store.close();
    open();
  }

  @Test
  void anEventThatIsFoundAfterAFailedFlushSurvivesAPowerLoss() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    Path directory = Path.of("/data/journal");
    JournalStore failing = open(disk, directory, SEGMENT_BYTES);
    failing.write(List.of(event("a", 1)));
    disk.failNextFlush(file -> file.startsWith(directory));
    assertThatThrownBy(failing::force).isInstanceOf(BrokenLogException.class);
    disk.killProcess();
    open(disk, directory, SEGMENT_BYTES).close();

    try (JournalStore restarted = open(disk.durableCopy(), directory, SEGMENT_BYTES)) {
      assertThat(restarted.read("a", 1, 1, 1, SEGMENT_BYTES)).hasSize(1);
    }
  }

  @Test
  void theSizeOfTheIndexFollowsTheLiveEvents() throws IOException {
    for (long n = 1; n <= 200; n++) {
      store.write(List.of(event("a", n)));
      store.write(List.of(event("b", n)));
    }
    assertThat(store.eventBytes()).isEqualTo(400L * EventLocations.EVENT_BYTES);

    store.deleteTo("a", 190);
    store.deleteTo("b", 180);
    assertThat(store.compact()).isTrue();
    reopen();
    assertThat(store.eventBytes()).isEqualTo(30L * EventLocations.EVENT_BYTES);

    store.drop("b"::equals);
    assertThat(store.eventBytes()).isEqualTo(10L * EventLocations.EVENT_BYTES);
  }

  @Test
  void eventsOfManyIdsAreReadAfterARestart() throws IOException {
    for (long n = 1; n <= 50; n++) {
      for (String id : List.of("a", "b", "c")) {
        store.write(List.of(event(id, n)));
      }
    }
    assertThat(store.segmentCount()).as("several segments").isGreaterThan(2);
    for (int i = 0; i < 2; i++) {
      for (String id : List.of("a", "b", "c")) {
        assertThat(numbers(id))
            .containsExactly(LongStream.rangeClosed(1, 50).boxed().toArray(Long[]::new));
        assertThat(store.highestSequenceNr(id)).isEqualTo(50);
      }
      reopen();
    }
  }

  @Test
  void droppedIdsLeaveTheMemoryAndTheDisk() throws IOException {
    store.write(List.of(event("kept", 1)));
    for (int i = 0; i < 1_000; i++) {
      store.write(List.of(event("over-" + i, 1)));
    }

    store.drop(id -> id.startsWith("over-"));
    assertThat(store.persistenceIdCount()).isOne();
    while (store.compact()) {
      assertThat(numbers("kept")).containsExactly(1L);
    }

    assertThat(bytesOnDisk()).isLessThan(2 * SEGMENT_BYTES);
    reopen();
    assertThat(numbers("kept")).containsExactly(1L);
    assertThat(store.persistenceIdCount()).isLessThan(2 * SEGMENT_BYTES / EVENT_BYTES);
  }

  @Test
  void droppedIdsDoNotAccumulateBesideMoreLiveBytes() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    Path directory = Path.of("/data/journal");
    int segmentBytes = 256 * 1024;
    Random random = Seeds.random(1);
    JournalStore churned = open(disk, directory, segmentBytes);
    int kept = 0;
    for (int i = 0; i < 15_000; i++) {
      if (i % 100 == 0) {
        churned.write(List.of(new Event("kept", ++kept, ByteBuffer.allocate(16 * 1024))));
        churned.deleteTo("kept", kept / 10);
      }
      churned.write(List.of(new Event("over-" + i, 1, ByteBuffer.allocate(1))));
    }
    churned.force();

    churned.drop(id -> id.startsWith("over-"));
    int compactions = 0;
    while (churned.compact()) {
      compactions++;
    }
    disk.crash(random);

    try (JournalStore restarted = open(disk, directory, segmentBytes)) {
      // The checkpoint may still have the ids of the last segment that was deleted.
      assertThat(restarted.persistenceIdCount()).isLessThan(11_500);
      assertThat(compactions).as("only as many as needed").isLessThan(7);
      assertThat(restarted.read("kept", 0, kept, kept, Integer.MAX_VALUE))
          .extracting(StoredEvent::sequenceNr)
          .containsExactlyElementsOf(LongStream.rangeClosed(kept / 10 + 1, kept).boxed().toList());
    }
  }

  @Test
  void aDroppedIdIsChargedUntilItsLastEntryIsGone() throws IOException {
    for (int i = 0; i < 100; i++) {
      store.write(List.of(event("over-" + i, 1)));
    }
    store.force();
    assertThat(store.indexBytes()).isGreaterThan(100 * 500);

    store.drop(id -> true);
    assertThat(store.indexBytes()).isGreaterThanOrEqualTo(100 * 500);
    while (store.compact()) {
      store.force();
    }
    assertThat(store.indexBytes()).isLessThan(50 * 500);
  }

  @Test
  void whatIsLeftOfADroppedIdDoesNotLookComplete() throws IOException {
    store.write(List.of(event("over", 1)));
    for (long n = 1; store.segmentCount() == 1; n++) {
      store.write(List.of(event("kept", n)));
    }
    store.write(List.of(event("over", 2)));

    store.drop("over"::equals);
    fillAndCompact("other");
    for (long n = 1; n <= 400; n++) {
      store.write(List.of(event("more", n)));
      store.deleteTo("more", n);
      store.compact();
    }
    reopen();

    assertThat(numbers("over")).containsExactly(1L);
    assertThat(store.highestSequenceNr("over")).isEqualTo(2);
  }

  @Test
  void aWriteOfSeveralEventsIsReadByPages() throws IOException {
    store.write(List.of(event("a", 1), event("a", 2), event("a", 3), event("a", 4)));
    assertThat(store.read("a", 2, 9, 2, Integer.MAX_VALUE))
        .extracting(StoredEvent::sequenceNr)
        .containsExactly(2L, 3L);
    assertThat(store.read("a", 1, 9, 9, EVENT_BYTES + 1))
        .as("the second event reaches the bound")
        .hasSize(2);
  }

  @Test
  void theHighestSequenceNumberSurvivesAllEvents() throws IOException {
    store.write(List.of(event("a", 1), event("a", 2)));
    store.deleteTo("a", Long.MAX_VALUE);
    fillAndCompact("b");
    reopen();
    assertThat(numbers("a")).isEmpty();
    assertThat(store.highestSequenceNr("a")).isEqualTo(2);
    store.write(List.of(event("a", 3)));
    assertThat(numbers("a")).containsExactly(3L);
  }

  @Test
  void deletedEventsReleaseTheirSpace() throws IOException {
    long bytes = 0;
    store.write(List.of(event("keeps", 1)));
    for (long n = 1; n <= 1000; n++) {
      store.write(List.of(event("a", n)));
      store.deleteTo("a", n - 2);
      store.force();
      store.compact();
      bytes = Math.max(bytes, store.sizeInBytes());
    }
    assertThat(bytes).as("largest size").isLessThan(4 * SEGMENT_BYTES);
    for (int i = 0; i < 2; i++) {
      assertThat(numbers("a")).containsExactly(999L, 1000L);
      assertThat(numbers("keeps")).containsExactly(1L);
      reopen();
    }
    assertThat(bytesOnDisk()).isEqualTo(store.sizeInBytes());
  }

  @Test
  void aCompactionRetainsAllLiveEvents() throws IOException {
    for (long n = 1; n <= 500; n++) {
      store.write(List.of(event("a", n), event("b", n)));
    }
    assertThat(store.compact()).as("no garbage, nothing to do").isFalse();
    store.deleteTo("b", 490);
    while (store.compact()) {
      assertThat(numbers("a")).hasSize(500);
      assertThat(numbers("b")).hasSize(10);
    }
    reopen();
    assertThat(numbers("a")).hasSize(500);
    assertThat(numbers("b")).hasSize(10);
  }

  @Test
  void theFirstCopiesMayRemainAfterACrashDuringACompaction() throws IOException {
    for (long n = 1; n <= 100; n++) {
      store.write(List.of(event("a", n), event("b", n)));
    }
    store.deleteTo("b", 100);
    store.deleteTo("a", 5);
    store.force();
    Map<Path, byte[]> before = new HashMap<>();
    for (Path segment : segments()) {
      before.put(segment, Files.readAllBytes(segment));
    }
    while (store.compact()) {
      store.force();
    }
    store.close();
    before.keySet().removeIf(Files::exists);
    assertThat(before).as("segments that were compacted").isNotEmpty();
    for (Map.Entry<Path, byte[]> segment : before.entrySet()) {
      Files.write(segment.getKey(), segment.getValue());
    }
    open();
    assertThat(numbers("a")).hasSize(95).startsWith(6L);
    assertThat(numbers("b")).isEmpty();
    assertThat(store.highestSequenceNr("b")).isEqualTo(100);
  }

  @Test
  void aTornTailIsCut() throws IOException {
    store.write(List.of(event("a", 1)));
    store.force();
    store.write(List.of(event("a", 2), event("a", 3)));
    store.abandon();
    Path last = segments().get(0);
    long whole = Files.size(last);
    try (RandomAccessFile file = new RandomAccessFile(last.toFile(), "rw")) {
      file.setLength(whole - 1);
    }
    open();
    assertThat(numbers("a")).as("both events of the torn write are gone").containsExactly(1L);
    assertThat(store.highestSequenceNr("a")).isEqualTo(1);
    store.write(List.of(event("a", 2)));
    reopen();
    assertThat(numbers("a")).containsExactly(1L, 2L);
  }

  @Test
  void bytesAfterTheLastWriteAreTruncated() throws IOException {
    store.write(List.of(event("a", 1)));
    store.close();
    Path last = segments().get(0);
    byte[] noise = new byte[1000];
    noise[RecordBatch.MAGIC_AT] = RecordBatch.MAGIC_V2;
    noise[RecordBatch.LENGTH_AT + 3] = 100;
    Files.write(last, noise, StandardOpenOption.APPEND);
    open();
    assertThat(numbers("a")).containsExactly(1L);
    assertThat(bytesOnDisk()).isEqualTo(store.sizeInBytes());
  }

  @Test
  void laterCorruptionIsDetectedByTheRead() throws IOException {
    store.write(List.of(event("a", 1)));
    store.force();
    Path last = segments().get(0);
    byte[] bytes = Files.readAllBytes(last);
    bytes[bytes.length - 1]++;
    Files.write(last, bytes);
    assertThatThrownBy(() -> numbers("a")).isInstanceOf(BrokenLogException.class);
  }

  @Test
  void thousandsOfIdsAreIndexed() throws IOException {
    for (int i = 0; i < 5000; i++) {
      store.write(List.of(event("topic-" + i + "@1", 1), event("topic-" + i + "@1", 2)));
    }
    reopen();
    assertThat(store.persistenceIdCount()).isEqualTo(5000);
    assertThat(numbers("topic-4999@1")).containsExactly(1L, 2L);
  }

  /** A segment whose name may be lost takes no events. */
  @Test
  void afterANewSegmentCouldNotBeMadeDurableTheNextEventsSurviveACrash() throws IOException {
    Random random = Seeds.random(1);
    for (int run = 0; run < 10; run++) {
      SimulatedDisk simulated = new SimulatedDisk();
      Path journal = Path.of("/data/journal");
      JournalStore failing = open(simulated, journal, 100);
      failing.write(List.of(event("a", 1)));
      failing.force();
      simulated.refuseForce(true);
      assertThatThrownBy(() -> failing.write(List.of(event("a", 2))))
          .isInstanceOf(IOException.class);
      simulated.refuseForce(false);
      failing.write(List.of(event("a", 2)));
      failing.force();
      simulated.crash(random);
      try (JournalStore again = open(simulated, journal, 100)) {
        assertThat(again.highestSequenceNr("a")).isEqualTo(2);
      }
    }
  }

  private void fillAndCompact(String id) throws IOException {
    for (long n = 1; n <= 200; n++) {
      store.write(List.of(event(id, n)));
    }
    store.deleteTo(id, 200);
    store.force();
    assertThat(store.compact()).isTrue();
    while (store.compact()) {
      store.force();
    }
  }

  private List<Long> numbers(String id) throws IOException {
    List<StoredEvent> events =
        store.read(id, 0, Long.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);
    for (StoredEvent event : events) {
      assertThat(event.bytes()).isEqualTo(event(id, event.sequenceNr()).bytes());
    }
    return events.stream().map(StoredEvent::sequenceNr).toList();
  }

  private static Event event(String id, long sequenceNr) {
    ByteBuffer bytes = ByteBuffer.allocate(EVENT_BYTES);
    bytes.put((id + sequenceNr).getBytes(StandardCharsets.UTF_8)).rewind();
    return new Event(id, sequenceNr, bytes);
  }

  private List<Path> segments() throws IOException {
    try (Stream<Path> files = Files.list(home.resolve("journal"))) {
      return files.sorted(Comparator.naturalOrder()).toList();
    }
  }

  private long bytesOnDisk() throws IOException {
    long bytes = 0;
    for (Path file : segments()) {
      bytes += Files.size(file);
    }
    return bytes;
  }
}
