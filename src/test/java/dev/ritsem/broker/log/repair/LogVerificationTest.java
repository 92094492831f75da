package dev.ritsem.broker.log.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.LogWork;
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
}
