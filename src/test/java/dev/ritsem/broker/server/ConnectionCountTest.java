package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.ritsem.node.internal.NodeSettings;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConnectionCountTest {
  private static final InetAddress CLIENT = InetAddress.getLoopbackAddress();

  @Test
  void withoutASettingTheLogsCanOpenHalfOfTheFiles() {
    ConnectionLimits limits = SocketServerSettings.of(NodeSettings.of(Map.of())).limits();

    assertThat(ManagementFactory.getOperatingSystemMXBean())
        .isInstanceOfSatisfying(
            UnixOperatingSystemMXBean.class,
            system -> assertThat(limits.total()).isEqualTo(system.getMaxFileDescriptorCount() / 2));
    assertThat(limits.isShared()).isTrue();
  }

  @Test
  void aListenerMayHaveALimitOfItsOwn() {
    ConnectionCount count =
        new ConnectionCount(
            SocketServerSettings.of(
                    NodeSettings.of(
                        Map.of(
                            "listeners", "CLIENTS://:9092,MORE://:9093",
                            "listener.security.protocol.map", "CLIENTS:PLAINTEXT,MORE:PLAINTEXT",
                            "max.connections", "2",
                            "listener.name.clients.max.connections", "1")))
                .limits());

    assertThat(count.enter(CLIENT, "CLIENTS", false)).isTrue();
    assertThat(count.enter(CLIENT, "CLIENTS", false)).as("over the listener's limit").isFalse();
    assertThat(count.enter(CLIENT, "MORE", false)).isTrue();
    assertThat(count.enter(CLIENT, "MORE", false)).as("over the limit of the node").isFalse();
    assertThat(count.enter(CLIENT, "BROKERS", true)).as("of another node").isTrue();

    assertThat(count.limits().isShared()).isFalse();

    count.leave(CLIENT, "CLIENTS");
    assertThat(count.total()).isEqualTo(2);
  }
}
