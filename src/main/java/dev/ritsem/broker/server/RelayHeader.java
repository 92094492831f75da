package dev.ritsem.broker.server;

import dev.ritsem.wire.transport.ClientNetwork;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Tells remoting, which sees only loopback, where a TLS connection comes from. It begins like a
 * handshake record of a version that does not exist. The {@link ControllerPort} puts it before each
 * connection that begins with such a record, so a client cannot send its own in the first place.
 */
public final class RelayHeader {
  private static final short MAGIC = 22 << Byte.SIZE;
  private static final int ADDRESS_BYTES = 16;

  /** The size of the header. */
  public static final int BYTES = Short.BYTES + ADDRESS_BYTES;

  private RelayHeader() {}

  static ByteBuf of(ClientNetwork client) {
    byte[] address = client.first().getAddress();
    return Unpooled.buffer(BYTES)
        .writeShort(MAGIC)
        .writeZero(ADDRESS_BYTES - address.length)
        .writeBytes(address);
  }

  /**
   * Consumes the header, if there is one.
   *
   * @param received the first bytes of a connection, at least {@link #BYTES}
   * @return equal for all connections of one {@link ClientNetwork}
   */
  public static Optional<String> read(ByteBuffer received) {
    if (received.getShort(received.position()) != MAGIC) {
      return Optional.empty();
    }
    byte[] header = new byte[BYTES];
    received.get(header);
    return Optional.of(HexFormat.of().formatHex(header, Short.BYTES, BYTES));
  }
}
