package dev.ritsem.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpConstants;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.flow.FlowControlHandler;

/**
 * Turns the bytes of a connection into requests. Each header and each chunk takes a hundred bytes
 * once it is decoded, however short it is, and clients that have not logged in can send them too.
 */
final class HttpDecoding {
  private static final int REQUEST_LINE_BYTES_MAX = 8_192;
  private static final int HEADER_BYTES_MAX = 16_384;
  private static final int HEADERS_MAX = 200;
  private static final int PART_BYTES_MAX = 65_536;

  /** The lines that are decoded ahead of the connection's handler. */
  private static final int LINES_MAX = 256;

  private HttpDecoding() {}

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
    pipeline.addLast(new LineSlicer(), new FlowControlHandler(), new HttpServerCodec(config));
  }

  /**
   * The codec decodes all that it gets, so it gets a few lines at a time. They are counted by their
   * carriage returns, which the lines of most bodies lack.
   */
  private static final class LineSlicer extends SimpleChannelInboundHandler<ByteBuf> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      while (bytes.isReadable()) {
        context.fireChannelRead(bytes.readRetainedSlice(endOfLines(bytes) - bytes.readerIndex()));
      }
    }

    private static int endOfLines(ByteBuf bytes) {
      int end = bytes.readerIndex();
      for (int line = 0; line < LINES_MAX; line++) {
        int found = bytes.indexOf(end, bytes.writerIndex(), HttpConstants.CR);
        if (found < 0) {
          return bytes.writerIndex();
        }
        end = found + 1;
      }
      return end;
    }
  }

  private static final class FewHeadersFactory implements HttpHeadersFactory {
    @Override
    public HttpHeaders newHeaders() {
      return new DefaultHttpHeaders() {
        @Override
        public HttpHeaders add(CharSequence name, Object value) {
          if (size() >= HEADERS_MAX) {
            throw new TooLongHttpHeaderException("too many headers");
          }
          return super.add(name, value);
        }
      };
    }

    @Override
    public HttpHeaders newEmptyHeaders() {
      return newHeaders();
    }
  }
}
