package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.SharedBudget;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ChannelEventStreamTest {
  private static final int EVENT_BYTES = 1_000;

  private final SharedBudget<String> memory = new SharedBudget<>(EVENT_BYTES * 3 / 2);

  private static final class StalledClient extends ChannelOutboundHandlerAdapter {
    @Override
    public void flush(ChannelHandlerContext context) {
      // The client does not read, so everything stays in the channel's buffer.
    }
  }

  @Test
  void unreadEventsCannotExceedTheMemoryBudget() {
    EmbeddedChannel first = new EmbeddedChannel(new StalledClient());
    EmbeddedChannel second = new EmbeddedChannel(new StalledClient());

    stream(first).send("records", new byte[EVENT_BYTES]);
    stream(second).send("records", new byte[EVENT_BYTES]);

    assertThat(first.isOpen()).isFalse();
    assertThat(second.isOpen()).isTrue();
    second.finishAndReleaseAll();
    assertThat(memory.used()).isZero();
  }

  @Test
  void deliveredEventsFreeTheirMemory() {
    EmbeddedChannel channel = new EmbeddedChannel();
    EventStream stream = stream(channel);

    stream.send("records", new byte[EVENT_BYTES]);
    stream.send("records", new byte[EVENT_BYTES]);

    assertThat(channel.isOpen()).isTrue();
    assertThat(memory.used()).isZero();
    channel.finishAndReleaseAll();
  }

  @Test
  void noTimerOutlastsItsStream() throws Exception {
    EmbeddedChannel channel = new EmbeddedChannel();
    stream(channel).later(Duration.ofHours(1), () -> {});

    // The close method of this kind of channel would cancel all timers itself.
    channel.pipeline().close().sync();

    assertThat(channel.runScheduledPendingTasks()).isEqualTo(-1);
  }

  private EventStream stream(EmbeddedChannel channel) {
    return new ChannelEventStream(
        channel, Runnable::run, memory.claim("alice", 0, channel::finishAndReleaseAll), () -> true);
  }
}
