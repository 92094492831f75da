package dev.ritsem.broker.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/** Who has connected to the controller listener, according to the first bytes. */
public enum FirstBytes {
  /** Another node, with Akka's remoting. */
  NODE,
  /** A Kafka client, or anything else. */
  CLIENT,
  /** More bytes are needed; at most {@link #BYTES_MAX} in all. */
  INCOMPLETE;

  /** The application protocol (ALPN, RFC 7301) that nodes name when they connect with TLS. */
  public static final String NODE_PROTOCOL = "ritsem-remoting";

  private static final byte[] REMOTING_MAGIC = "AKKA".getBytes(StandardCharsets.US_ASCII);
  private static final int TLS_HANDSHAKE = 22;
  private static final int TLS_LENGTH_AT = 3;
  private static final int TLS_HEADER_BYTES = 5;

  /** The largest TLS record (RFC 8446, section 5.1). */
  static final int BYTES_MAX = TLS_HEADER_BYTES + 16_384;

  /** Looks at the readable bytes without consuming them. This is routing, not authentication. */
  static FirstBytes of(ByteBuf received) {
    ByteBuf bytes = received.slice();
    if (bytes.readableBytes() < TLS_HEADER_BYTES) {
      return INCOMPLETE;
    }
    if (bytes.getByte(0) != TLS_HANDSHAKE) {
      return contains(bytes.slice(0, REMOTING_MAGIC.length), REMOTING_MAGIC) ? NODE : CLIENT;
    }
    int hello = Math.min(BYTES_MAX, TLS_HEADER_BYTES + bytes.getUnsignedShort(TLS_LENGTH_AT));
    if (bytes.readableBytes() < hello) {
      return INCOMPLETE;
    }
    return contains(bytes.slice(0, hello), NODE_PROTOCOL.getBytes(StandardCharsets.US_ASCII))
        ? NODE
        : CLIENT;
  }

  private static boolean contains(ByteBuf bytes, byte[] wanted) {
    return ByteBufUtil.indexOf(Unpooled.wrappedBuffer(wanted), bytes) >= 0;
  }

  /** Whether a connection begins with a TLS handshake. */
  static boolean isTls(ByteBuf received) {
    return received.getByte(received.readerIndex()) == TLS_HANDSHAKE;
  }
}
