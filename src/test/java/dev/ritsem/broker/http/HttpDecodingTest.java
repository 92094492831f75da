package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testing.ManualClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.flow.FlowControlHandler;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @Test
  void bytesThatArriveUnaskedCannotPileUp() {
    HttpDecoding.addTo(channel.pipeline());
    channel.config().setAutoRead(false);

    assertThatThrownBy(
            () -> {
              for (int read = 0; read < 100; read++) {
                channel.writeInbound(Unpooled.wrappedBuffer(new byte[16_384]));
              }
            })
        .isInstanceOf(TooLongFrameException.class);
    channel.finishAndReleaseAll();
  }

  @Test
  void tinyTlsRecordsWaitInOneBuffer() {
    HttpDecoding.addTo(channel.pipeline());
    channel.config().setAutoRead(false);
    String path = "/" + "x".repeat(3_000);
    List<ByteBuf> records =
        ("GET " + path + " HTTP/1.1\r\n\r\n")
            .chars()
            .mapToObj(one -> Unpooled.buffer(1).writeByte(one))
            .toList();

    channel.writeInbound(records.toArray());
    assertThat(records.stream().filter(one -> one.refCnt() > 0).count()).isLessThan(2);

    channel.config().setAutoRead(true);
    assertThat(channel.<HttpRequest>readInbound().uri()).isEqualTo(path);
    channel.finishAndReleaseAll();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\nea60\r\n%s\r", "\n%s\r\nea60\r", "60\r\n%s\r\nea"})
  void readsThatEndWithinALineDoNotAddUp(String pattern) {
    UnpooledByteBufAllocator buffers = new UnpooledByteBufAllocator(false);
    channel.config().setAllocator(buffers);
    HttpDecoding.addTo(channel.pipeline());
    channel.pipeline().addLast(new BodyLength());
    String read = pattern.formatted("x".repeat(0xea60));
    String head = "PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\nea60\r\n";
    String start = head.substring(0, head.length() - read.indexOf('x'));

    channel.pipeline().fireChannelRead(Unpooled.copiedBuffer(start, StandardCharsets.US_ASCII));
    for (int i = 0; i < 15; i++) {
      channel.pipeline().fireChannelRead(buffers.heapBuffer().writeBytes(ascii(read)));
    }
    channel.pipeline().fireChannelReadComplete();

    assertThat(handled).isEqualTo(1 + (15 * 0xea60));
    assertThat(buffers.metric().usedHeapMemory()).isLessThanOrEqualTo(65_536);
    channel.finishAndReleaseAll();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aShortTailDoesNotKeepTheBufferOfItsRead(boolean isWaiting) {
    HttpDecoding.addTo(channel.pipeline());
    channel.pipeline().addLast(isWaiting ? new OnePartAtATime() : new BodyLength());
    ByteBuf read = Unpooled.buffer(65_536).writeBytes(ascii("GET / HTTP/1.1\r\n\r\nGE"));

    channel.writeInbound(read);

    assertThat(read.refCnt()).isZero();
    channel.finishAndReleaseAll();
  }

  @Test
  @SuppressWarnings("deprecation") // Netty's channels still ask for a Handle.
  void readBuffersStayAsSmallAsTheLongestHeader() {
    RecvByteBufAllocator.Handle reads = HttpDecoding.reads(new ManualClock(0)).newHandle();
    for (int i = 0; i < 10; i++) {
      reads.attemptedBytesRead(reads.guess());
      reads.lastBytesRead(reads.guess());
    }

    assertThat(reads.guess()).isEqualTo(16_384);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private final class BodyLength extends SimpleChannelInboundHandler<HttpContent> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpContent part) {
      handled += part.content().readableBytes();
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
