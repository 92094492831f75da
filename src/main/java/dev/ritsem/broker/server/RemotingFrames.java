package dev.ritsem.broker.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.TooLongFrameException;

/**
 * Closes a connection without TLS that announces too long a frame, which Akka would collect in the
 * heap. After the magic number and a stream id, each frame begins with its length, little-endian.
 */
final class RemotingFrames extends ChannelInboundHandlerAdapter {
  /** Akka's {@code maximum-frame-size}, which only senders observe. */
  static final int FRAME_BYTES_MAX = 2 << 20;

  private static final int CONNECTION_HEADER_BYTES = 5;

  /** Until the next length. */
  private long bytesToSkip = CONNECTION_HEADER_BYTES;

  private long length;
  private int lengthBytes;

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (accepts(bytes.slice())) {
      context.fireChannelRead(bytes);
    } else {
      bytes.release();
      context.fireExceptionCaught(new TooLongFrameException("a frame of " + length + " bytes"));
    }
  }

  private boolean accepts(ByteBuf bytes) {
    while (bytes.isReadable() && length <= FRAME_BYTES_MAX) {
      if (bytesToSkip > 0) {
        int skipped = (int) Math.min(bytesToSkip, bytes.readableBytes());
        bytes.skipBytes(skipped);
        bytesToSkip -= skipped;
      } else {
        length |= (long) bytes.readUnsignedByte() << (Byte.SIZE * lengthBytes++);
        if (lengthBytes == Integer.BYTES && length <= FRAME_BYTES_MAX) {
          bytesToSkip = length;
          length = 0;
          lengthBytes = 0;
        }
      }
    }
    return length <= FRAME_BYTES_MAX;
  }
}
