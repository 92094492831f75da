package dev.ritsem.broker.log.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.manifest.OpenState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogVerificationTest extends LogFixture {
  @Test
  void aSegmentWhoseLogIsClosedWhileItIsReadMustBeVerifiedAgain() {
    append("value");
    LogVerification verification = LogVerification.from(log, 0, bytes -> log.close());

    LogWork.Step step = verification.step();
    while (step instanceof LogWork.More) {
      step = verification.step();
    }

    assertThat(step).isEqualTo(LogWork.End.OVERTAKEN);
    assertThat(verification.nextOffset()).isZero();
  }

  @Test
  void bytesThatAreReadAgainAreReportedOnce() {
    append("value");
    List<Long> reported = new ArrayList<>();
    LogVerification overtaken =
        LogVerification.from(
            log,
            0,
            bytes -> {
              reported.add(bytes);
              log.close();
            });
    assertThat(overtaken.step()).isInstanceOf(LogWork.More.class);
    log = open(OpenState.UNKNOWN);

    LogVerification continued = overtaken.continuedIn(log);

    assertThat(continued.step()).isInstanceOf(LogWork.More.class);
    assertThat(continued.step()).isEqualTo(LogWork.End.DONE);
    assertThat(reported).containsExactly(log.view().sizeInBytes());
  }

  @Test
  void theLastSegmentIsNotReportedAgainIfTheLogIsClosedJustAfterIt() {
    fill(2);
    List<Long> reported = new ArrayList<>();
    LogVerification overtaken = LogVerification.from(log, 0, reported::add);
    assertThat(overtaken.step()).isInstanceOf(LogWork.More.class);
    log.close();
    assertThat(overtaken.step()).isEqualTo(LogWork.End.OVERTAKEN);
    log = open(OpenState.UNKNOWN);

    LogVerification continued = overtaken.continuedIn(log);

    assertThat(continued.step()).isInstanceOf(LogWork.More.class);
    assertThat(continued.step()).isEqualTo(LogWork.End.DONE);
    assertThat(reported).containsExactly(log.view().sizeInBytes());
  }
}
