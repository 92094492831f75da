package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.server.LongRounds;
import dev.ritsem.testing.ManualClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.flow.FlowControlHandler;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A connection whose first response was slow to compress. */
class HttpTurnsTest {
  private final ManualClock clock = new ManualClock(0);
  private final EmbeddedChannel channel =
      OpenConnectionsTest.connect(new OpenConnections(), "127.0.0.1");
  private final HttpTurns turns = new HttpTurns(new LongRounds(clock), channel, request -> {});

  @BeforeEach
  void writeSlowly() {
    channel
        .pipeline()
        .addLast(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void write(ChannelHandlerContext context, Object part, ChannelPromise sent) {
                clock.advanceMs(part.equals("slow") ? 600 : 0);
                var _ = context.write(part, sent);
              }
            },
            new FlowControlHandler(),
            turns);
    channel.writeOutbound("slow");
    channel.outboundMessages().clear();
  }

  @Test
  void furtherWritesWaitForATurnAndKeepTheirOrder() {
    ChannelFuture first = write("first");
    clock.advanceMs(10_000);
    ChannelFuture second = write("second");
    assertThat(channel.outboundMessages()).isEmpty();

    channel.runPendingTasks();

    assertThat(channel.outboundMessages()).containsExactly("first", "second");
    assertThat(first.isSuccess() && second.isSuccess()).isTrue();
  }

  @Test
  void waitingWritesFailWhenTheConnectionCloses() throws Exception {
    ByteBuf bytes = Unpooled.buffer().writeByte(1);
    ChannelFuture sent = write(bytes);

    turns.channelInactive(channel.pipeline().context(turns));

    assertThat(sent.cause()).isNotNull();
    assertThat(bytes.refCnt()).isZero();
  }

  @Test
  void aBodyDoesNotOvertakeItsWaitingRequest() {
    HttpRequest request =
        new DefaultHttpRequest(
            HttpVersion.HTTP_1_1, io.netty.handler.codec.http.HttpMethod.GET, "/");
    channel.pipeline().fireChannelRead(request).fireChannelRead(LastHttpContent.EMPTY_LAST_CONTENT);
    assertThat(channel.inboundMessages()).isEmpty();

    channel.config().setAutoRead(true);
    channel.runPendingTasks();
    channel.config().setAutoRead(true);

    assertThat(channel.inboundMessages())
        .containsExactly(request, LastHttpContent.EMPTY_LAST_CONTENT);
  }

  /** Unlike the channel, the handler does not run the loop's tasks. */
  private ChannelFuture write(Object part) {
    ChannelPromise sent = channel.newPromise();
    turns.write(channel.pipeline().context(turns), part, sent);
    return sent;
  }
}
