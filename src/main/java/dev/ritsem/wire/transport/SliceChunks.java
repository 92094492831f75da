package dev.ritsem.wire.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.stream.ChunkedInput;
import io.netty.handler.stream.ChunkedWriteHandler;
import java.io.IOException;

/**
 * Has record slices encrypted: TLS cannot send from a file, so they are read into memory piece by
 * piece, each when the one before has gone out. Stands between TLS and the handler that writes.
 */
public final class SliceChunks extends ChunkedWriteHandler {
  /** Four TLS records. */
  private static final int CHUNK_BYTES = 65_536;

  /** The most that the pieces take while the client does not read; 0 without TLS. */
  static long bytesMax(Channel channel) {
    return channel.pipeline().get(SliceChunks.class) == null
        ? 0
        : (long) channel.config().getWriteBufferHighWaterMark() + CHUNK_BYTES;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise)
      throws Exception {
    super.write(
        context, message instanceof SliceRegion slice ? new Chunks(slice) : message, promise);
  }

  private static final class Chunks implements ChunkedInput<ByteBuf> {
    private final SliceRegion slice;
    private int position;
    private boolean isClosed;

    Chunks(SliceRegion slice) {
      this.slice = slice;
    }

    @Override
    public boolean isEndOfInput() {
      return position >= slice.count();
    }

    @Override
    public ByteBuf readChunk(ByteBufAllocator allocator) throws IOException {
      int bytes = (int) Math.min(CHUNK_BYTES, slice.count() - position);
      ByteBuf chunk = allocator.directBuffer(bytes, bytes);
      try {
        slice.copyTo(chunk.nioBuffer(0, bytes), position);
      } catch (IOException e) {
        chunk.release();
        throw e;
      }
      position += bytes;
      return chunk.writerIndex(bytes);
    }

    @Override
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // Only Netty calls it.
    public ByteBuf readChunk(ChannelHandlerContext context) throws IOException {
      return readChunk(context.alloc());
    }

    @Override
    public long length() {
      return slice.count();
    }

    @Override
    public long progress() {
      return position;
    }

    /** Netty calls this twice if the connection is closed during a flush. */
    @Override
    public void close() {
      if (!isClosed) {
        isClosed = true;
        slice.release();
      }
    }
  }
}
