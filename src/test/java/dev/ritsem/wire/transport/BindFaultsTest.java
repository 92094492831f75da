package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class BindFaultsTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void aPortInUseNamesTheProcessThatHasIt() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(
              BindFaults.explain(
                  "localhost", taken.getLocalPort(), new BindException("Address already in use")))
          .startsWith(
              "port %d is in use by process %d (java"
                  .formatted(taken.getLocalPort(), ProcessHandle.current().pid()));
    }
  }

  @Test
  void anInvalidHostIsReported() {
    assertThat(BindFaults.explain("no-such-host.invalid", 9092, new SocketException("Unresolved")))
        .isEqualTo("the host name no-such-host.invalid does not resolve on this machine");
    assertThat(
            BindFaults.explain(
                "192.0.2.1", 9092, new BindException("Cannot assign requested address")))
        .startsWith("192.0.2.1 is not an address of this machine");
  }

  @Test
  void aPortBelow1024IsReportedWithTheMissingPermission() {
    assertThat(BindFaults.explain("", 80, new SocketException("Permission denied")))
        .contains("is not permitted to listen on port 80", "CAP_NET_BIND_SERVICE");
  }
}
