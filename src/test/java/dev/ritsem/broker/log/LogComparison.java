package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;

/** Compares a log with the model of what it has to contain. */
public final class LogComparison {
  private final Log log;
  private final ModelLog model;
  private final Random random;

  public LogComparison(Log log, ModelLog model, Random random) {
    this.log = log;
    this.model = model;
    this.random = random;
  }

  public void checkOffsets() {
    LogView view = log.view();
    assertThat(view.logEndOffset()).isEqualTo(model.logEndOffset);
    assertThat(view.logStartOffset()).isEqualTo(model.logStartOffset);
    assertThat(view.highWatermark()).isBetween(view.logStartOffset(), view.logEndOffset());
    assertThat(view.lastStableOffset()).isBetween(view.logStartOffset(), view.highWatermark());
    assertThat(log.recoveryPoint()).isLessThanOrEqualTo(view.logEndOffset());
  }

  public void checkRandomRead() throws IOException {
    LogView view = log.view();
    long span = view.logEndOffset() - view.logStartOffset();
    long offset = view.logStartOffset() + random.nextInt((int) span + 1);
    long bound = offset + random.nextInt(30);
    int maxBytes = random.nextInt(1500);
    LogRead read = view.read(offset, maxBytes, random.nextBoolean(), bound);
    List<ModelLog.Batch> found = batches(read);
    if (!found.isEmpty()) {
      ModelLog.Batch first = found.get(0);
      assertThat(offset).isBetween(first.baseOffset(), first.lastOffset());
      assertThat(found.getLast().lastOffset()).isLessThan(Math.min(bound, read.upToOffset()));
    }
  }

  public void checkAll() throws IOException {
    checkBatches();
    checkProducers();
    checkEpochs();
    checkTransactions();
    checkTimes();
  }

  private void checkBatches() throws IOException {
    List<ModelLog.Batch> expected =
        model.batches.stream().filter(batch -> batch.lastOffset() >= model.logStartOffset).toList();
    List<ModelLog.Batch> actual = new ArrayList<>();
    long offset = model.logStartOffset;
    while (offset < model.logEndOffset) {
      List<ModelLog.Batch> found = batches(log.view().read(offset, 700, true, Long.MAX_VALUE));
      assertThat(found).as("nothing at %d", offset).isNotEmpty();
      actual.addAll(found);
      offset = found.getLast().lastOffset() + 1;
    }
    for (int i = 0; i < expected.size(); i++) {
      assertThat(placeOf(actual.get(i))).isEqualTo(placeOf(expected.get(i)));
    }
    assertThat(actual).hasSameSizeAs(expected);
  }

  private static String placeOf(ModelLog.Batch batch) {
    return "%d-%d epoch %d checksum %d"
        .formatted(batch.baseOffset(), batch.lastOffset(), batch.leaderEpoch(), batch.crc());
  }

  private static List<ModelLog.Batch> batches(LogRead read) throws IOException {
    List<ModelLog.Batch> batches = new ArrayList<>();
    ByteBuffer bytes = read.records().toByteBuffer();
    read.records().release();
    int at = 0;
    while (at < bytes.limit()) {
      assertThat(RecordBatch.fits(bytes, at)).as("whole batches").isTrue();
      RecordBatch batch = RecordBatch.at(bytes, at);
      assertThat(batch.hasValidCrc()).isTrue();
      batches.add(ModelLog.Batch.of(batch, false));
      at += batch.sizeInBytes();
    }
    return batches;
  }

  private void checkProducers() {
    Map<Long, ProducerListing> actual = new HashMap<>();
    log.producers().listing().forEach(listing -> actual.put(listing.producerId(), listing));
    model
        .producers()
        .forEach((producerId, expected) -> {
          ProducerListing listing = actual.get(producerId);
          if (listing == null) {
            assertThat(expected.lastBatchOffset)
                .as("producer %d is not known", producerId)
                .isLessThan(model.logStartOffset);
            return;
          }
          assertThat(listing.producerEpoch()).isEqualTo(expected.epoch);
          assertThat(listing.transactionFirstOffset()).isEqualTo(expected.transactionFirstOffset);
          int lastSequence =
              expected.window.isEmpty() ? -1 : expected.window.getLast().lastSequence();
          assertThat(listing.lastSequence()).isEqualTo(lastSequence);
        });
    assertThat(model.producers().keySet()).containsAll(actual.keySet());
  }

  private void checkEpochs() {
    Integer newer = null;
    for (Map.Entry<Integer, Long> epoch : model.epochs().descendingMap().entrySet()) {
      long end =
          newer == null ? model.logEndOffset : Objects.requireNonNull(model.epochs().get(newer));
      if (end > model.logStartOffset && log.view().latestEpoch() >= epoch.getKey()) {
        assertThat(log.view().endOffsetFor(epoch.getKey()))
            .isEqualTo(new OffsetAndEpoch(end, epoch.getKey()));
      }
      newer = epoch.getKey();
    }
  }

  private void checkTransactions() {
    List<AbortedTransaction> expected =
        model.aborted().stream()
            .filter(aborted -> aborted.lastOffset() >= model.logStartOffset)
            .toList();
    List<AbortedTransaction> actual =
        log.view().abortedTransactions(model.logStartOffset, Long.MAX_VALUE);
    assertThat(actual).isEqualTo(expected);
  }

  private void checkTimes() {
    for (ModelLog.Batch batch : model.batches) {
      if (batch.baseOffset() >= model.logStartOffset && random.nextInt(10) == 0) {
        long expected =
            model.batches.stream()
                .filter(one -> one.timestamp() >= batch.timestamp())
                .mapToLong(ModelLog.Batch::lastOffset)
                .filter(offset -> offset >= model.logStartOffset)
                .findFirst()
                .orElseThrow();
        long found = log.view().offsetForTimestamp(batch.timestamp()).orElseThrow().offset();
        assertThat(found).isLessThanOrEqualTo(expected);
        assertThat(found).isGreaterThanOrEqualTo(model.logStartOffset);
      }
    }
  }
}
