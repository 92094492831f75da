package dev.ritsem.broker.log.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.damage.SegmentVerifier;
import dev.ritsem.broker.log.disk.LogFileNames;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A slow scrub has read the first of three batches, and ends after others have found more. */
class OverlappingVerificationsTest extends LogFixture {
  private static final Path SEGMENT = LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG);

  @SuppressWarnings("NullAway.Init")
  private SegmentVerifier scrub;

  @BeforeEach
  void beginToScrub() throws IOException {
    fill(3);
    scrub = log.published().verifier(0);
    scrub.verify(1);
  }

  @Test
  void damageThatWasLocatedMeanwhileStays() throws IOException {
    damageBatch(0);
    log.published().verify(0);

    endScrub();

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, 1));
    assertThat(log.integrity().needsVerification()).isFalse();
  }

  @Test
  void aSuspicionStays() throws IOException {
    log.integrity().suspect(0);

    endScrub();

    assertThat(log.integrity().needsVerification()).isTrue();
  }

  @Test
  void damageThatOnlyTheScrubHasFoundIsAdded() throws IOException {
    damageBatch(0);
    log.published().verify(0);
    damageBatch(2);

    endScrub();

    assertThat(log.integrity().damage())
        .containsExactly(new OffsetRange(0, 1), new OffsetRange(2, 3));
    assertThat(log.integrity().needsVerification()).isTrue();
  }

  private void damageBatch(int index) throws IOException {
    disk.corrupt(SEGMENT, (index + 1) * log.published().activeBytes() / 3 - 2);
  }

  private void endScrub() throws IOException {
    scrub.verify(Integer.MAX_VALUE);
    log.published().verified(0, scrub);
  }
}
