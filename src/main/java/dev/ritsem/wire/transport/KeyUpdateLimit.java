package dev.ritsem.wire.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.OpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import java.util.function.Consumer;

/**
 * Closes a connection whose client asks for new TLS 1.3 keys again and again and does not read the
 * answers. The JDK's engine answers each time, where no other limit sees it; BoringSSL keeps one
 * answer at most. Stands between the socket and TLS, and counts what TLS writes by itself, that is,
 * not because data is flushed. Used on the connection's event loop.
 */
public final class KeyUpdateLimit extends ChannelOutboundHandlerAdapter {
  /** Each takes about 250 bytes. */
  private static final int UNSENT_RECORDS_MAX = 100;

  private final Consumer<String> faults;

  /** How many flushes are under way; the end of a write can begin another one. */
  private int flushes;

  private int unsentRecords;

  private KeyUpdateLimit(Consumer<String> faults) {
    this.faults = faults;
  }

  /**
   * Adds the limit to a pipeline, if the engine needs it.
   *
   * @param faults gets the reason after the connection was closed
   */
  public static void addAround(SslHandler tls, ChannelPipeline pipeline, Consumer<String> faults) {
    if (!(tls.engine() instanceof OpenSslEngine)) {
      KeyUpdateLimit limit = new KeyUpdateLimit(faults);
      String name = pipeline.context(tls).name();
      pipeline.addBefore(name, null, limit).addAfter(name, null, limit.new DataFlushes());
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object record, ChannelPromise promise) {
    if (flushes > 0) {
      var _ = context.write(record, promise);
      return;
    }
    unsentRecords++;
    context.write(record, promise.unvoid()).addListener(sent -> unsentRecords--);
    if (unsentRecords > UNSENT_RECORDS_MAX) {
      var _ = context.close();
      faults.accept("it does not read the answers to its TLS key updates");
    }
  }

  /** Stands on the other side of TLS. */
  private final class DataFlushes extends ChannelOutboundHandlerAdapter {
    @Override
    public void flush(ChannelHandlerContext context) {
      flushes++;
      try {
        context.flush();
      } finally {
        flushes--;
      }
    }
  }
}
