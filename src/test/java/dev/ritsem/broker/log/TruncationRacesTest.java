package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.wire.record.RecordsSlice;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.nio.channels.Channels;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** What other threads do with a log while it is truncated. */
class TruncationRacesTest extends LogFixture {
  @Test
  void aWaitingSliceDoesNotSendTheRecordsThatHaveTakenItsPlace() {
    fill(6);
    RecordsSlice kept = log.view().read(0, 1_000, true, 2).records();
    RecordsSlice replaced = log.view().read(0, 1_000, true, 4).records();

    log.truncateTo(5);
    log.truncateTo(2);
    fill(4);

    assertThat(records(kept)).hasSize(2);
    assertThatThrownBy(replaced::toByteBuffer).isInstanceOf(EOFException.class);
    assertThatThrownBy(
            () -> replaced.transferTo(Channels.newChannel(new ByteArrayOutputStream()), 0))
        .isInstanceOf(EOFException.class);
  }

  @Test
  void aFlushDoesNotLeaveTheRecoveryPointBeyondTheEnd() {
    fill(6);
    AtomicBoolean isFlushing = new AtomicBoolean();
    disk.beforeOpen(() -> {
      if (isFlushing.compareAndSet(false, true)) {
        log.flush();
        isFlushing.set(false);
      }
    });

    log.truncateTo(2);

    assertThat(log.recoveryPoint()).isLessThanOrEqualTo(2);
  }
}
