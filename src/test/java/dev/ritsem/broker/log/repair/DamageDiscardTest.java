package dev.ritsem.broker.log.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.CommittedLogReader;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.recovery.ProducerSnapshots;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The accepted loss of damaged offsets, and the transactions that were open there. */
class DamageDiscardTest extends LogFixture {

  private record Place(Path file, int position) {}

  private final List<Place> places = new ArrayList<>();

  @Test
  void theNextCommitDoesNotCommitATransactionWhoseAbortMarkerIsLost() throws IOException {
    write(1, 0);
    end(1, ControlRecordType.ABORT);
    write(1, 1);
    end(1, ControlRecordType.COMMIT);
    damage(1);
    reopen();

    acceptLoss();

    assertThat(committedOffsets()).containsExactly(2L);
  }

  @Test
  void unknownDamageDoesNotHideAnOpenTransaction() throws IOException {
    write(2, 0);
    write(1, 0);
    end(2, ControlRecordType.COMMIT);
    end(1, ControlRecordType.ABORT);
    write(1, 1);
    end(1, ControlRecordType.COMMIT);
    damage(3);
    List<SegmentPatch> lost = SegmentPatch.forDamageOf(log);
    disk.corrupt(places.get(1).file(), places.get(1).position() + RecordBatch.MAGIC_AT);

    assertThatThrownBy(() -> new DamageDiscard(log).of(lost)).isInstanceOf(LogIoException.class);
    assertThat(log.integrity().damage()).hasSize(2);
  }

  @Test
  void aBatchThatIsDamagedAfterItsVerificationIsNotBelieved() throws IOException {
    LongStream.of(1, 2, 3, 4).forEach(producer -> write(producer, 0));
    damage(0, 2);
    List<SegmentPatch> lost = SegmentPatch.forDamageOf(log);
    UndecidedTransactions transactions = new UndecidedTransactions(disk, log);
    transactions.after(lost.get(0));

    disk.corrupt(places.get(1).file(), places.get(1).position() + RecordBatch.PRODUCER_ID_AT);

    assertThatThrownBy(() -> transactions.after(lost.get(1))).hasMessageContaining("more damage");
    assertThat(log.integrity().needsVerification()).isTrue();
  }

  @Test
  void aSnapshotBeforeTheFirstSegmentOpensNoTransaction() throws IOException {
    ProducerSnapshots snapshots = new ProducerSnapshots(disk, DIRECTORY, ID);
    write(1, 0);
    log.roll();
    byte[] withOpenTransaction = disk.content(snapshots.at(1));
    end(1, ControlRecordType.COMMIT);
    log.roll();
    write(2, 0);
    write(3, 0);
    log.flush();
    log.advanceHighWatermark(Long.MAX_VALUE);
    log.deleteRecordsBefore(2);
    assertThat(log.applyRetention()).isEqualTo(2);
    damage(3);
    disk.put(snapshots.at(1), withOpenTransaction);
    snapshots.remove(2);

    assertThat(new UndecidedTransactions(disk, log).after(SegmentPatch.forDamageOf(log).get(0)))
        .extracting(UndecidedTransactions.Undecided::producerId)
        .containsExactly(2L);
  }

  @Test
  void transactionsThatHadEndedOrBeginLaterKeepTheirOutcome() throws IOException {
    write(1, 0);
    end(1, ControlRecordType.COMMIT);
    write(2, 0);
    log.roll();
    end(2, ControlRecordType.ABORT);
    write(3, 0);
    end(3, ControlRecordType.COMMIT);
    damage(3);

    acceptLoss();

    assertThat(committedOffsets()).containsExactly(0L, 4L);
  }

  @Test
  void moreTransactionsThanLostOffsetsAreAllAborted() throws IOException {
    write(1, 0);
    write(2, 0);
    log.roll();
    write(3, 0);
    end(2, ControlRecordType.ABORT);
    end(1, ControlRecordType.COMMIT);
    end(3, ControlRecordType.COMMIT);
    write(2, 1);
    end(2, ControlRecordType.COMMIT);
    damage(3);

    acceptLoss();

    assertThat(committedOffsets()).containsExactly(6L);
  }

  @Test
  void transactionsWithSeveralBatchesAreAbortedInThePlaceOfTheirLastOnes() throws IOException {
    LongStream.of(1, 2, 3).forEach(producer -> write(producer, 0));
    LongStream.of(3, 2, 1).forEach(producer -> write(producer, 1));
    LongStream.of(1, 2, 3).forEach(producer -> end(producer, ControlRecordType.COMMIT));
    write(1, 2);
    end(1, ControlRecordType.COMMIT);
    damage(6);

    acceptLoss();

    assertThat(committedOffsets()).containsExactly(9L);
  }

  @Test
  void severalRangesAreDiscardedTogether() throws IOException {
    for (int sequence = 0; sequence < 3; sequence++) {
      write(1, sequence);
      end(1, sequence < 2 ? ControlRecordType.ABORT : ControlRecordType.COMMIT);
    }
    damage(1, 3);

    assertThat(new DamageDiscard(log).of(SegmentPatch.forDamageOf(log))).hasSize(2);
    acceptLoss();

    assertThat(committedOffsets()).containsExactly(4L);
  }

  /** The transaction index and the snapshots were computed with the commit marker. */
  @Test
  void aCrashAtAnyMomentLeavesTheDamageOrTheAbortedTransaction() throws IOException {
    write(1, 0);
    end(1, ControlRecordType.COMMIT);
    damage(1);
    OpenState state = state();
    LogRepair repair =
        new LogRepair.Patch(new DamageDiscard(log).of(SegmentPatch.forDamageOf(log)));
    List<SimulatedDisk> moments = new ArrayList<>();
    disk.beforeChange(() -> moments.add(disk.copy()));
    repair.run(log);
    disk.beforeChange(() -> {});

    for (SimulatedDisk moment : moments) {
      disk.killProcess();
      disk.restore(moment);
      log = open(state);
      acceptLoss();
      assertThat(committedOffsets()).isEmpty();
    }
  }

  @Test
  void aFollowerDoesNotTakeTheMarkersAsAPatch() throws IOException {
    write(1, 0);
    end(1, ControlRecordType.COMMIT);
    damage(1);
    Log follower = Log.open(disk.copy(), DIRECTORY, ID, config, clock, state());
    acceptLoss();
    ByteBuffer batches = CommittedLogReader.bytes(log.view().read(1, 1_000, true, 2));

    SegmentPatch patch = SegmentPatch.forDamageOf(follower).get(0);

    assertThat(patch.add(batches)).isTrue();
    assertThat(patch.isComplete()).isTrue();
    assertThat(patch.fits()).isFalse();
  }

  private void write(long producerId, int sequence) {
    notePlace();
    log.appendAsLeader(TestBatches.transactional(producerId, 0, sequence, NOW_MS, 1), 0);
  }

  private void end(long producerId, ControlRecordType outcome) {
    notePlace();
    ByteBuffer marker = BatchBuilder.endTransaction(outcome, 0, producerId, (short) 0, NOW_MS);
    log.appendAsLeader(TestBatches.validated(marker, NOW_MS), 0);
  }

  private void notePlace() {
    List<Segment> segments = log.published().segments();
    Segment active = segments.getLast();
    places.add(new Place(active.file().path(), active.sizeInBytes()));
  }

  /** Closes the segment, damages some batches, and has the log notice it. */
  private void damage(int... offsets) throws IOException {
    log.advanceHighWatermark(Long.MAX_VALUE);
    log.roll();
    log.flush();
    for (int offset : offsets) {
      Place place = places.get(offset);
      disk.corrupt(place.file(), place.position() + RecordBatch.HEADER_BYTES + 3);
    }
    LogVerification verification = LogVerification.of(log, /* suspectOnly= */ false);
    LogWork.Step step;
    do {
      step = verification.step();
    } while (step instanceof LogWork.More);
    assertThat(log.integrity().damage()).hasSize(offsets.length);
  }

  private void acceptLoss() {
    for (int round = 0; round < 2 && log.integrity().isSuspect(); round++) {
      new LogRepair.Patch(new DamageDiscard(log).of(SegmentPatch.forDamageOf(log))).run(log);
      assertThat(disk.openFiles()).isZero();
      log = open(state());
    }
    assertThat(log.integrity().isSuspect()).isFalse();
    assertThat(log.view().lastStableOffset()).isEqualTo(log.view().logEndOffset());
  }

  private void reopen() {
    log.close();
    log = open(state());
  }

  private OpenState state() {
    return new OpenState(true, log.recoveryPoint(), 0, log.highWatermark())
        .with(log.integrity().manifest(), 0);
  }

  private List<Long> committedOffsets() {
    return new CommittedLogReader(log.view())
        .read(1_000).committed.stream().map(LogRecord::offset).toList();
  }
}
