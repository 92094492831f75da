package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.flow.FlowControlHandler;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class HttpDecodingTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private int decoded;
  private int handled;

  @Test
  void whatFollowsARequestInProgressStaysBytes() {
    HttpDecoding.addTo(channel.pipeline());
    channel.pipeline().addLast(new Counter(), new FlowControlHandler(), new OnePartAtATime());
    String request =
        "PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n" + "1\r\nx\r\n".repeat(10_000);

    channel.writeInbound(Unpooled.copiedBuffer(request, StandardCharsets.US_ASCII));
    for (int part = 1; part <= 10_001; part++) {
      assertThat(handled).isEqualTo(part);
      assertThat(decoded - handled).isLessThan(500);
      channel.config().setAutoRead(true);
    }
  }

  private final class Counter extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object part) {
      decoded++;
      context.fireChannelRead(part);
    }
  }

  private final class OnePartAtATime extends SimpleChannelInboundHandler<HttpObject> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
      handled++;
      context.channel().config().setAutoRead(false);
    }
  }
}
