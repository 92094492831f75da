package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OpenConnectionsTest {
  private final OpenConnections connections = new OpenConnections();

  /** Its first bytes have been read. */
  private EmbeddedChannel connect(String address) {
    EmbeddedChannel channel = connect(connections, address);
    channel.pipeline().fireChannelReadComplete();
    return channel;
  }

  static EmbeddedChannel connect(OpenConnections connections, String address) {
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
  void theExemptionsAreBounded() {
    List<EmbeddedChannel> all = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      all.add(connect(connections, "10.0." + (i / 256) + "." + (i % 256)));
      if (i % 2 == 0) {
        connections.isLoggingIn(all.get(i));
      }
    }

    assertThat(all.stream().filter(EmbeddedChannel::isOpen).count()).isEqualTo(512 + 128 + 256);
  }

  @Test
  void unreadConnectionsOfTheHeaviestAddressSurviveTwoRounds() {
    for (int i = 0; i < 256; i++) {
      connect("10.0.0." + i);
    }
    List<EmbeddedChannel> unread = new ArrayList<>();
    for (int i = 0; i < 2 * OpenConnections.ACCEPTED_PER_ROUND_MAX; i++) {
      unread.add(connect(connections, "10.1.0.1"));
    }

    assertThat(unread).allMatch(EmbeddedChannel::isOpen);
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
