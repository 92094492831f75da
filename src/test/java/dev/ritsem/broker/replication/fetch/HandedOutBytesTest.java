package dev.ritsem.broker.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HandedOutBytesTest {
  @Test
  void tinyResponsesFillItByTheirNumber() {
    HandedOutBytes handedOut = new HandedOutBytes(10 << 20, () -> {});
    List<Runnable> releases = new ArrayList<>();

    while (!handedOut.isFull()) {
      releases.add(handedOut.handOut(61, () -> {}));
    }

    assertThat(releases).hasSize(1_025);
    releases.forEach(Runnable::run);
    assertThat(handedOut.isFull()).isFalse();
  }
}
