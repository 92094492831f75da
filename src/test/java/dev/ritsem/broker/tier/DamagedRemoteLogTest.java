package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A storage that gives damaged, exchanged, endless or no objects. */
@Tag("pre-merge")
class DamagedRemoteLogTest extends TieredPartitionInMemory {
  @Test
  void consumersGetTheRightRecordsOrAnError(@TempDir Path directory) throws Exception {
    Log log = fill(directory);
    TieredPartition partition = lead(log, 1);
    work(partition);
    var _ = log.applyRetention();
    int local = (int) log.view().localLogStartOffset();
    assertThat(local).isGreaterThan(RECORDS / 2);

    Seeds.forEach(
        getClass(),
        300,
        seed -> {
          Random random = Seeds.random(seed);
          remote.damage(content -> damaged(content, random));
          for (int i = 0; i < 5; i++) {
            readOrFail(log, random.nextInt(local));
          }
          remote.damage(content -> content);
          readAgain(log);
        });
    log.abandon();
  }

  private void readAgain(Log log) {
    try {
      assertThat(offsets(log)).as("when the storage is repaired").hasSize(RECORDS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private byte @Nullable [] damaged(byte[] content, Random random) {
    if (content.length == 0) {
      return content;
    }
    byte[] changed = content.clone();
    switch (random.nextInt(5)) {
      case 0 -> changed[random.nextInt(changed.length)] ^= (byte) (1 + random.nextInt(255));
      case 1 -> changed = Arrays.copyOf(changed, random.nextInt(changed.length));
      case 2 -> changed = remote.anyObject(random);
      case 3 -> random.nextBytes(changed);
      default -> {
        return null;
      }
    }
    return changed;
  }

  private static void readOrFail(Log log, long offset) {
    log.view().remote().fetch(offset, 1_000, true).toCompletableFuture().join();
    try {
      LogRead read = log.view().read(offset, 1_000, true, log.view().logEndOffset());
      ByteBuffer batches = read.records().toByteBuffer();
      read.records().release();
      assertThat(RecordBatch.at(batches, 0).baseOffset()).isEqualTo(offset);
      assertThat(RecordBatch.at(batches, 0).hasValidCrc()).isTrue();
    } catch (WireException failure) {
      assertThat(failure.error()).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void anEndlessIndexIsRefused(@TempDir Path directory) throws Exception {
    Log log = fill(directory);
    work(lead(log, 1));
    remote.neverEndIndexes();

    for (RemoteLogSegmentMetadata segment : remote.known().values()) {
      assertThatThrownBy(() -> indexes.positionOf(segment, segment.endOffset()))
          .hasMessageContaining("has more than");
      break;
    }
    log.abandon();
  }
}
