package dev.ritsem.broker.http;

import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.transport.FewHeadersFactory;
import dev.ritsem.wire.transport.TimedReads;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpConstants;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.flow.FlowControlHandler;

/**
 * Turns the bytes of a connection into requests. Each header and each chunk takes a hundred bytes
 * once it is decoded, however short it is, and clients that have not logged in can send them too.
 */
final class HttpDecoding {
  private static final int REQUEST_LINE_BYTES_MAX = 8_192;
  private static final int HEADER_BYTES_MAX = 16_384;
  private static final int PART_BYTES_MAX = 65_536;

  /** The lines that are decoded ahead of the connection's handler. */
  private static final int LINES_MAX = 256;

  /**
   * Bytes that wait keep the whole buffer of their read, which is not charged. An incomplete header
   * can keep as much.
   */
  private static final int READ_BYTES_MAX = HEADER_BYTES_MAX;

  /** More than one read leaves waiting, also with TLS. Beyond it, the connection is closed. */
  private static final int BACKLOG_BYTES_MAX = 4 * READ_BYTES_MAX;

  /** The end of a read is copied up to this length, so that it does not keep the read's buffer. */
  private static final int COPIED_BYTES_MAX = 1_024;

  private HttpDecoding() {}

  /** How the connections have to read. */
  static TimedReads reads(Clock clock) {
    return new TimedReads(clock, READ_BYTES_MAX);
  }

  /** Adds the handlers, which also encode the responses. */
  static void addTo(ChannelPipeline pipeline) {
    HttpDecoderConfig config =
        new HttpDecoderConfig()
            .setMaxInitialLineLength(REQUEST_LINE_BYTES_MAX)
            .setMaxHeaderSize(HEADER_BYTES_MAX)
            .setMaxChunkSize(PART_BYTES_MAX)
            .setStrictLineParsing(true)
            .setHeadersFactory(new FewHeadersFactory())
            .setTrailersFactory(new FewHeadersFactory());
    Backlog backlog = new Backlog();
    pipeline.addLast(
        new WaitingBytes(backlog),
        new LineSlicer(),
        new FlowControlHandler(),
        backlog,
        new HttpServerCodec(config));
  }

  /**
   * Asks for one read although no request is wanted, because only a read shows that the client has
   * gone. Does nothing while bytes wait, or each pipelined request would add a read to them.
   */
  static void watchForClose(ChannelPipeline pipeline) {
    Backlog backlog = pipeline.get(Backlog.class);
    if (backlog != null && backlog.bytes == 0) {
      pipeline.context(WaitingBytes.class).read();
    }
  }

  /** Counts the bytes that were read, but have yet to reach the codec. Stands before the codec. */
  private static final class Backlog extends ChannelInboundHandlerAdapter {
    private int bytes;

    void add(ByteBuf read) {
      if (bytes > BACKLOG_BYTES_MAX) {
        read.release();
        throw new TooLongFrameException("too many bytes wait to be decoded");
      }
      bytes += read.readableBytes();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object slice) {
      bytes -= ((ByteBuf) slice).readableBytes();
      context.fireChannelRead(slice);
    }
  }

  /**
   * Joins the parts of a read that have to wait. One read can have 3,000 TLS records of one byte,
   * and each would wait in a buffer of its own.
   */
  private static final class WaitingBytes extends ChannelInboundHandlerAdapter {
    private final Backlog backlog;

    /** Empty between reads. */
    private ByteBuf joined = Unpooled.EMPTY_BUFFER;

    WaitingBytes(Backlog backlog) {
      this.backlog = backlog;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      backlog.add((ByteBuf) bytes);
      joined =
          ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(context.alloc(), joined, (ByteBuf) bytes);
      if (context.channel().config().isAutoRead()) {
        context.fireChannelRead(take());
      }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      if (joined.isReadable()) {
        context.fireChannelRead(take());
      }
      context.fireChannelReadComplete();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
      take().release();
    }

    private ByteBuf take() {
      ByteBuf taken = joined;
      joined = Unpooled.EMPTY_BUFFER;
      return taken;
    }
  }

  /**
   * The codec decodes all that it gets, so it gets a few lines at a time. They are found by their
   * carriage returns, which the lines of most bodies lack. A slice ends with a whole line if there
   * is one: the codec frees its buffer only when nothing is left in it, and until then appends to
   * it.
   */
  private static final class LineSlicer extends SimpleChannelInboundHandler<ByteBuf> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      if (bytes.isReadable() && bytes.getByte(bytes.readerIndex()) == HttpConstants.LF) {
        // The previous read may have ended with the carriage return.
        context.fireChannelRead(bytes.readRetainedSlice(1));
      }
      while (bytes.isReadable()) {
        int length = endOfLines(bytes) - bytes.readerIndex();
        context.fireChannelRead(
            bytes.readableBytes() <= COPIED_BYTES_MAX
                ? context.alloc().heapBuffer(length).writeBytes(bytes, length)
                : bytes.readRetainedSlice(length));
      }
    }

    private static int endOfLines(ByteBuf bytes) {
      int last = bytes.writerIndex() - 1;
      int end = bytes.writerIndex();
      int lines = 0;
      for (int from = bytes.readerIndex(); from < last && lines < LINES_MAX; ) {
        int found = bytes.indexOf(from, last, HttpConstants.CR);
        if (found < 0) {
          break;
        }
        from = found + 1;
        if (bytes.getByte(from) == HttpConstants.LF) {
          end = from + 1;
          lines++;
        }
      }
      return end;
    }
  }
}
