package dev.ritsem.broker.replication.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.replication.journal.JournalEntry.Event;
import dev.ritsem.broker.replication.journal.JournalStore.StoredEvent;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A small journal with every kind of damage. No intact event is lost, no altered one is read, and
 * an id has a gap exactly if it has lost an event.
 */
@ExtendWith(QuietLogs.class)
class JournalDamageTest {
  private static final Path DIRECTORY = Path.of("/node/journal");
  private static final Path CHECKPOINT = Path.of("/node/journal-checkpoint");
  private static final List<String> IDS = List.of("a", "b", "c");
  private static final int EVENTS_PER_ID = 3;
  private static final int SEGMENT_BYTES = 300;

  private final SimulatedDisk intact = new SimulatedDisk();
  private final AtomicInteger repairs = new AtomicInteger();

  private final Map<Event, Batch> batches = new HashMap<>();

  /** The bytes of an event. Its offset and leader epoch are not needed to read it. */
  private static final class Batch {
    private final byte[] bytes;

    Batch(byte[] bytes) {
      this.bytes = bytes;
    }

    boolean isIn(byte[] file) {
      return IntStream.rangeClosed(0, file.length - bytes.length)
          .anyMatch(at ->
              matches(file, at, RecordBatch.LENGTH_AT, RecordBatch.PARTITION_LEADER_EPOCH_AT)
                  && matches(file, at, RecordBatch.MAGIC_AT, bytes.length));
    }

    private boolean matches(byte[] file, int at, int from, int to) {
      return Arrays.equals(bytes, from, to, file, at + from, at + to);
    }
  }

  @BeforeEach
  void writeAndKill() throws IOException {
    JournalStore store = open(intact);
    for (int n = 1; n <= EVENTS_PER_ID; n++) {
      for (String id : IDS) {
        store.write(List.of(event(id, n)));
        store.force();
        List<Path> segments = segments(intact);
        byte[] last = intact.content(segments.getLast());
        int size = RecordBatch.at(ByteBuffer.wrap(last), 0).sizeInBytes();
        batches.put(
            event(id, n), new Batch(Arrays.copyOfRange(last, last.length - size, last.length)));
      }
    }
    intact.killProcess();
    assertThat(segments(intact)).hasSize(3);
  }

  @Test
  @Tag("pre-merge")
  void everySingleBit() throws IOException {
    for (Path file : intact.files()) {
      for (int bit = 0; bit < intact.content(file).length * Byte.SIZE; bit++) {
        SimulatedDisk disk = intact.copy();
        byte[] damaged = flipped(intact.content(file), bit);
        disk.put(file, damaged);
        assertRepaired(disk, "bit %d of %s".formatted(bit, file));
        if (!file.equals(CHECKPOINT)) {
          assertThat(disk.content(Path.of(file + ".damaged"))).isEqualTo(damaged);
        }
      }
    }
  }

  @Test
  void everyCutAndEveryMissingSegment() throws IOException {
    for (Path file : segments(intact)) {
      for (int size = 0; size < intact.content(file).length; size++) {
        SimulatedDisk disk = intact.copy();
        disk.put(file, Arrays.copyOf(intact.content(file), size));
        assertRepaired(disk, "%s cut to %d".formatted(file, size));
      }
      SimulatedDisk disk = intact.copy();
      disk.lose(file);
      assertRepaired(disk, file + " missing");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, RecordBatch.PARTITION_LEADER_EPOCH_AT, RecordBatch.HEADER_BYTES})
  void theEventsBehindADamagedOneAreKept(int position) throws IOException {
    intact.corrupt(segments(intact).get(2), position);

    assertRepaired(intact, "byte " + position);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, RecordBatch.HEADER_BYTES})
  void anInterruptedWriteIsRemovedWithTheUnacknowledgedOnesBehindIt(int position)
      throws IOException {
    JournalStore killed = open(intact);
    killed.write(List.of(event("a", EVENTS_PER_ID + 1)));
    killed.write(List.of(event("b", EVENTS_PER_ID + 1)));
    intact.killProcess();
    Path newest = segments(intact).get(3);
    long bytes = intact.sizeOf(newest);
    intact.corrupt(newest, position);

    try (CapturedLog log = new CapturedLog(JournalRecovery.class.getName());
        JournalStore store = open(intact)) {
      IDS.forEach(id -> assertThat(store.highestSequenceNr(id)).isEqualTo(EVENTS_PER_ID));
      assertThat(log.lines()).singleElement().asString().contains("the last " + bytes + " bytes");
    }
    assertThat(intact.sizeOf(newest)).isZero();
    assertThat(repairs).hasValue(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewSegmentComesAfterTheLostOnes(boolean hasCheckpoint) throws IOException {
    Path newest = segments(intact).get(2);
    if (hasCheckpoint) {
      segments(intact).forEach(intact::lose);
    } else {
      intact.put(newest, new byte[SEGMENT_BYTES]);
      intact.lose(CHECKPOINT);
    }
    open(intact).close();

    assertThat(Collections.max(segments(intact))).isGreaterThan(newest);
  }

  @Test
  void anEmptySegmentMayBeMissingOnTheDiskOrInTheCheckpoint() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    open(disk).close();
    segments(disk).forEach(disk::lose);
    open(disk).close();
    disk.lose(CHECKPOINT);
    open(disk).close();

    assertThat(repairs).hasValue(0);
  }

  @Test
  void aRemovedDirectoryOrCheckpoint() throws IOException {
    SimulatedDisk withoutSegments = intact.copy();
    withoutSegments.loseDirectory(DIRECTORY);
    assertRepaired(withoutSegments, "no segments");

    SimulatedDisk withoutCheckpoint = intact.copy();
    withoutCheckpoint.lose(CHECKPOINT);
    assertRepaired(withoutCheckpoint, "no checkpoint");
  }

  @Test
  void anUnreadableSectorCostsOnlyItsEvents() throws IOException {
    intact.breakSector(segments(intact).get(1), 0);
    try (JournalStore store = open(intact)) {
      IDS.forEach(id -> assertThat(numbers(store, id)).containsExactly(1L, 3L));
    }
  }

  @Test
  void withoutTheCheckpointAnyIdMayHaveLostItsNewestEvent() throws IOException {
    Path last = segments(intact).get(2);
    intact.corrupt(last, intact.content(last).length - 1);
    intact.lose(CHECKPOINT);
    try (JournalStore store = open(intact)) {
      for (String id : IDS) {
        assertThat(store.highestSequenceNr(id)).isGreaterThan(numbers(store, id).size());
      }
    }
  }

  @Test
  void aCompactionDoesNotDeleteDamage() throws IOException {
    JournalStore store = open(intact);
    store.deleteTo("a", EVENTS_PER_ID);
    store.deleteTo("b", EVENTS_PER_ID);
    store.deleteTo("c", EVENTS_PER_ID - 1);
    store.force();
    List<Path> before = segments(intact);
    for (Path segment : before) {
      intact.corrupt(segment, RecordBatch.CRC_AT);
    }
    assertThatThrownBy(store::compact).isInstanceOf(BrokenLogException.class);
    assertThat(segments(intact)).containsAll(before);
  }

  @Test
  void aRunningStoreAcknowledgesNothingIntoRemovedFilesAndRemembersWhatTheyHad()
      throws IOException {
    JournalStore store = open(intact);
    store.write(List.of(event("a", EVENTS_PER_ID + 1)));
    intact.loseDirectory(Path.of("/node"));
    assertThatThrownBy(store::force).isInstanceOf(BrokenLogException.class);

    try (JournalStore reopened = JournalStore.open(parts(intact), store.abandon())) {
      IDS.forEach(id -> assertThat(reopened.highestSequenceNr(id)).isEqualTo(EVENTS_PER_ID));
    }
  }

  /** Its size hardly ever changes, so that does not tell. */
  @Test
  void aRunningStoreAcknowledgesNothingIntoACheckpointThatACopyHasReplaced() throws IOException {
    JournalStore store = open(intact);
    byte[] copy = intact.content(CHECKPOINT);
    intact.lose(CHECKPOINT);
    intact.put(CHECKPOINT, copy);

    assertThat(store.isInPlace()).isFalse();
    store.write(List.of(event("a", EVENTS_PER_ID + 1)));
    assertThatThrownBy(store::force).isInstanceOf(BrokenLogException.class);
  }

  @Test
  @Tag("pre-merge")
  void randomCombinationsWithPowerLossesDuringTheRepair() {
    Seeds.forEach(
        JournalDamageTest.class,
        10_000,
        seed -> {
          try {
            Random random = Seeds.random(seed);
            SimulatedDisk disk = intact.copy();
            for (int i = random.nextInt(6); i >= 0; i--) {
              damageSegment(disk, random);
            }
            Set<Event> readable = readable(disk);
            losePowerWhileOpening(disk, random);
            assertContains(disk, readable, "seed " + seed);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private void losePowerWhileOpening(SimulatedDisk disk, Random random) throws IOException {
    AtomicInteger changesLeft = new AtomicInteger(random.nextInt(40));
    disk.beforeChange(() -> {
      if (changesLeft.decrementAndGet() < 0) {
        throw new PowerLoss();
      }
    });
    try {
      open(disk);
    } catch (PowerLoss expected) {
      // The repair stops here.
    }
    disk.beforeChange(() -> {});
    disk.crash(random);
  }

  private static final class PowerLoss extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private void damageSegment(SimulatedDisk disk, Random random) throws IOException {
    List<Path> segments = segments(intact);
    Path file = segments.get(random.nextInt(segments.size()));
    if (disk.sizeOf(file) <= 0) {
      return;
    }
    byte[] bytes = disk.content(file);
    int at = random.nextInt(bytes.length);
    int count = 1 + random.nextInt(bytes.length - at);
    byte[] source = intact.content(intact.files().get(random.nextInt(intact.files().size())));
    switch (random.nextInt(7)) {
      case 0 -> Arrays.fill(bytes, at, at + count, (byte) 0);
      case 1 -> IntStream.range(at, at + count).forEach(i -> bytes[i] = (byte) random.nextInt());
      case 2 -> System.arraycopy(source, 0, bytes, at, Math.min(count, source.length));
      case 3 -> System.arraycopy(source, 0, bytes, 0, Math.min(bytes.length, source.length));
      default -> bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
    }
    disk.put(file, random.nextInt(8) == 0 ? Arrays.copyOf(bytes, at) : bytes);
    if (random.nextInt(12) == 0) {
      disk.lose(file);
    }
  }

  private void assertRepaired(SimulatedDisk disk, String damage) throws IOException {
    repairs.set(0);
    assertContains(disk, readable(disk), damage);
    assertThat(repairs).as(damage).hasPositiveValue();
  }

  /** Also after further writes and another start, which finds nothing to repair. */
  private void assertContains(SimulatedDisk disk, Set<Event> readable, String damage)
      throws IOException {
    try (JournalStore store = open(disk)) {
      for (String id : IDS) {
        assertThat(store.highestSequenceNr(id)).as(damage).isEqualTo(EVENTS_PER_ID);
        store.write(List.of(event(id, EVENTS_PER_ID + 1)));
      }
    }
    int repaired = repairs.get();
    try (JournalStore store = open(disk)) {
      for (String id : IDS) {
        assertThat(numbers(store, id))
            .as(damage)
            .isEqualTo(
                LongStream.rangeClosed(1, EVENTS_PER_ID + 1)
                    .filter(n -> n > EVENTS_PER_ID || readable.contains(event(id, n)))
                    .boxed()
                    .toList());
      }
    }
    assertThat(repairs).as(damage).hasValue(repaired);
  }

  private Set<Event> readable(SimulatedDisk disk) throws IOException {
    Set<Event> readable = new HashSet<>();
    for (Path segment : segments(disk)) {
      byte[] bytes = disk.content(segment);
      batches.forEach((event, batch) -> {
        if (batch.isIn(bytes)) {
          readable.add(event);
        }
      });
    }
    return readable;
  }

  private static List<Long> numbers(JournalStore store, String id) {
    List<StoredEvent> events =
        store.read(id, 1, Long.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);
    events.forEach(one -> assertThat(one.bytes()).isEqualTo(event(id, one.sequenceNr()).bytes()));
    return events.stream().map(StoredEvent::sequenceNr).toList();
  }

  private static byte[] flipped(byte[] bytes, int bit) {
    bytes[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
    return bytes;
  }

  private static List<Path> segments(SimulatedDisk disk) {
    return disk.files().stream().filter(file -> file.toString().endsWith(".log")).toList();
  }

  private static Event event(String id, long sequenceNr) {
    return new Event(id, sequenceNr, StandardCharsets.UTF_8.encode(id + sequenceNr));
  }

  private JournalStore open(SimulatedDisk disk) throws IOException {
    return JournalStore.open(parts(disk), Map.of());
  }

  private JournalStore.Parts parts(SimulatedDisk disk) {
    JournalRepairs counted = new JournalRepairs();
    counted.reportTo(repairs::incrementAndGet);
    return new JournalStore.Parts(disk, DIRECTORY, new ManualClock(1), SEGMENT_BYTES, counted);
  }
}
