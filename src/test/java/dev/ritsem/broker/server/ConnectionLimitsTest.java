package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.node.internal.NodeSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConnectionLimitsTest {
  @Test
  void aLimitOfZeroHoldsOnlyWithOverrides() throws UnknownHostException {
    InetAddress other = InetAddress.getByName("192.0.2.9");

    assertThat(withZeroAnd("").allowedFor(other)).isPositive();
    assertThat(withZeroAnd("192.0.2.1:5").allowedFor(other)).isZero();
  }

  @Test
  void anOperatorCanConnectIfNoHostIsKnown() throws UnknownHostException {
    ConnectionLimits limits = withZeroAnd("[no:address]:5");

    assertThat(limits.allowedFor(InetAddress.getLoopbackAddress())).isPositive();
    assertThat(limits.allowedFor(InetAddress.getByName("192.0.2.9"))).isZero();
  }

  private static ConnectionLimits withZeroAnd(String overrides) {
    return ConnectionLimits.of(
        NodeSettings.of(
            new HashMap<>(
                Map.of(
                    "max.connections.per.ip",
                    "0",
                    "max.connections.per.ip.overrides",
                    overrides))));
  }
}
