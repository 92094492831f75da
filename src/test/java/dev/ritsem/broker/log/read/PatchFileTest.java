package dev.ritsem.broker.log.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.TwinLogFixture;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.log.repair.SegmentPatch;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The temporary file of a complete patch, until it is applied. */
class PatchFileTest extends TwinLogFixture {
  @Test
  void anotherAttemptLeavesItAlone() throws IOException {
    SegmentPatch patch = completePatch();

    SegmentPatch.forDamageOf(log).forEach(SegmentPatch::abandon);

    reopenAfter(() -> new LogRepair.Patch(List.of(patch)).run(log));
    assertThat(readUntilError()).isEqualTo(RECORDS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLostOrDamagedOneChangesNoSegment(boolean isLost) throws IOException {
    SegmentPatch patch = completePatch();
    byte[] before = disk.content(segments().get(0));
    Path file =
        disk.files().stream()
            .filter(one -> one.toString().contains(".patch"))
            .findAny()
            .orElseThrow();
    if (isLost) {
      disk.lose(file);
    } else {
      disk.corrupt(file, RecordBatch.HEADER_BYTES + 2);
    }

    assertThatThrownBy(() -> new LogRepair.Patch(List.of(patch)).run(log))
        .isInstanceOf(LogIoException.class);
    assertThat(disk.content(segments().get(0))).isEqualTo(before);
  }

  private SegmentPatch completePatch() throws IOException {
    disk.corrupt(segments().get(0), RecordBatch.HEADER_BYTES + 3);
    log.published().verify(0);
    SegmentPatch patch = SegmentPatch.forDamageOf(log).get(0);
    patch.add(fromTwin(0));
    assertThat(patch.isComplete()).isTrue();
    return patch;
  }
}
