package dev.ritsem.wire.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.OpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLSession;

/**
 * Charges a connection with its {@link HandshakeSize}. Stands between the socket and TLS until the
 * handshake has succeeded. Used on the connection's event loop.
 */
public final class HandshakeCharge extends ChannelInboundHandlerAdapter {
  /** A short hello resumes a session, and keeps all of it in memory before it is charged. */
  static final int RESUMABLE_BYTES_MAX = 16_384;

  /**
   * After the handshake, the JDK's engine keeps an incomplete message of this size, such as a false
   * key update, without any sign of it. BoringSSL refuses such a message at once. During the
   * handshake, {@link HandshakeSize#unfinished} covers it.
   */
  private static final int JDK_MESSAGE_BYTES_MAX = 32_768;

  private final SslHandler tls;
  private final BooleanSupplier hasTasks;
  private final LongConsumer memory;
  private long receivedBytes;
  private long chargedBytes;

  private HandshakeCharge(SslHandler tls, BooleanSupplier hasTasks, LongConsumer memory) {
    this.tls = tls;
    this.hasTasks = hasTasks;
    this.memory = memory;
  }

  /**
   * Adds the charge to a pipeline.
   *
   * @param hasTasks whether the last bytes wait for another thread. They are not parsed yet, so
   *     they are charged by the next {@link #update}
   * @param memory holds so many more bytes, or fewer if it is negative
   */
  public static HandshakeCharge addBefore(
      SslHandler tls, ChannelPipeline pipeline, BooleanSupplier hasTasks, LongConsumer memory) {
    HandshakeCharge charge = new HandshakeCharge(tls, hasTasks, memory);
    pipeline.addBefore(pipeline.context(tls).name(), null, charge);
    tls.handshakeFuture()
        .addListener(handshake -> {
          if (handshake.isSuccess()) {
            pipeline.remove(charge);
            charge.finish();
          }
        });
    return charge;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    receivedBytes += ((ByteBuf) bytes).readableBytes();
    context.fireChannelRead(bytes);
    if (!hasTasks.getAsBoolean()) {
      update();
    }
  }

  /** The engine may have parsed all that was received. */
  public void update() {
    if (!tls.handshakeFuture().isDone()) {
      resize(HandshakeSize.unfinished(receivedBytes));
    }
  }

  private void finish() {
    SSLSession session = tls.engine().getSession();
    long bytes = HandshakeSize.finished(receivedBytes, session);
    if (bytes > RESUMABLE_BYTES_MAX) {
      session.invalidate();
    }
    resize(tls.engine() instanceof OpenSslEngine ? bytes : bytes + JDK_MESSAGE_BYTES_MAX);
  }

  private void resize(long bytes) {
    long more = bytes - chargedBytes;
    chargedBytes = bytes;
    memory.accept(more);
  }
}
