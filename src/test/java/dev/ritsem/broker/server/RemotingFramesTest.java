package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.TooLongFrameException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RemotingFramesTest {
  private final EmbeddedChannel channel = new EmbeddedChannel(new RemotingFrames());

  @ParameterizedTest
  @ValueSource(ints = {RemotingFrames.FRAME_BYTES_MAX + 1, Integer.MAX_VALUE, -1})
  void refusesALongFrameHoweverTheBytesArrive(int length) {
    ByteBuf valid = Unpooled.buffer().writeZero(5).writeIntLE(3).writeMedium(-1).writeIntLE(0);
    while (valid.isReadable()) {
      assertThat(channel.writeInbound(Unpooled.copiedBuffer(valid.readSlice(1)))).isTrue();
    }

    assertThatThrownBy(() -> channel.writeInbound(Unpooled.buffer().writeIntLE(length)))
        .isInstanceOf(TooLongFrameException.class);
    assertThatThrownBy(() -> channel.writeInbound(Unpooled.buffer().writeZero(1)))
        .isInstanceOf(TooLongFrameException.class);
  }
}
