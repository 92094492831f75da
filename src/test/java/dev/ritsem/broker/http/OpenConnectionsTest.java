package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.junit.jupiter.api.Test;

class OpenConnectionsTest {
  private final OpenConnections connections = new OpenConnections();

  private EmbeddedChannel connect(String address) {
    EmbeddedChannel channel =
        new EmbeddedChannel() {
          @Override
          protected SocketAddress remoteAddress0() {
            return new InetSocketAddress(address, 40_000);
          }
        };
    connections.add(channel);
    return channel;
  }

  @Test
  void anIpv6NetworkIsOneClient() {
    EmbeddedChannel other = connect("2001:db8:0:2::1");
    EmbeddedChannel first = connect("2001:db8:0:1::1");
    for (int i = 2; i < 400; i++) {
      connect("2001:db8:0:1::" + i);
    }

    assertThat(first.isActive()).isFalse();
    assertThat(other.isActive()).isTrue();
  }
}
