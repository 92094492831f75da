package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class StartNoticeTest {
  @Test
  void noTimerKeepsAClosedConnection() {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.freezeTime();
    StartNotice.offer(channel, "no quorum");
    assertThat(channel.runScheduledPendingTasks()).isPositive();

    // The close() of an embedded channel would cancel all timers itself.
    channel.pipeline().close().syncUninterruptibly();

    assertThat(channel.runScheduledPendingTasks()).isEqualTo(-1);
  }
}
