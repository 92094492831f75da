package dev.ritsem.wire.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLException;

/**
 * Refuses a TLS hello whose server name cannot be a host name (RFC 6066, section 3), before the JDK
 * normalizes it in quadratic time. Not thread-safe.
 */
public final class ServerNameCheck {
  private static final int HANDSHAKE_RECORD = 22;
  private static final int RECORD_HEADER_BYTES = 5;
  private static final int CLIENT_HELLO = 1;
  private static final int MESSAGE_HEADER_BYTES = 4;
  private static final int VERSION_AND_RANDOM_BYTES = 34;
  private static final int SERVER_NAME = 0;

  /** The length of the list, and the type and length of its only name. */
  private static final int NAME_AT = 5;

  private static final int NAME_BYTES_MAX = 255;

  /** An incomplete hello. The engine limits its size. */
  private ByteBuf pending = Unpooled.EMPTY_BUFFER;

  /** Whether a message has begun that is not a hello. A client may be asked for a second one. */
  private boolean isPastHellos;

  /** The engine has taken this record, or nothing, and has not run its task yet. */
  public void check(ByteBuffer record) throws SSLException {
    if (isPastHellos || !record.hasRemaining() || record.get(0) != HANDSHAKE_RECORD) {
      return;
    }
    if (!pending.isReadable()) {
      pending = Unpooled.buffer();
    }
    pending.writeBytes(record.position(RECORD_HEADER_BYTES));
    while (pending.readableBytes() >= MESSAGE_HEADER_BYTES) {
      isPastHellos = pending.getByte(pending.readerIndex()) != CLIENT_HELLO;
      int length = pending.getUnsignedMedium(pending.readerIndex() + 1);
      if (isPastHellos) {
        break;
      }
      if (pending.readableBytes() < MESSAGE_HEADER_BYTES + length) {
        return;
      }
      try {
        checkHello(pending.skipBytes(MESSAGE_HEADER_BYTES).readSlice(length));
      } catch (IndexOutOfBoundsException e) {
        throw new SSLException("the TLS hello is malformed", e);
      }
    }
    pending = isPastHellos ? Unpooled.EMPTY_BUFFER : Unpooled.copiedBuffer(pending);
  }

  private static void checkHello(ByteBuf hello) throws SSLException {
    hello.skipBytes(VERSION_AND_RANDOM_BYTES);
    // The session ID, the cipher suites and the compression methods.
    hello.skipBytes(hello.readUnsignedByte());
    hello.skipBytes(hello.readUnsignedShort());
    hello.skipBytes(hello.readUnsignedByte());
    ByteBuf extensions = hello.isReadable() ? hello.readSlice(hello.readUnsignedShort()) : hello;
    while (extensions.isReadable()) {
      int type = extensions.readUnsignedShort();
      ByteBuf data = extensions.readSlice(extensions.readUnsignedShort());
      if (type == SERVER_NAME && !isPossible(data.skipBytes(NAME_AT))) {
        throw new SSLException("the server name is not ASCII, or longer than 255 bytes");
      }
    }
  }

  private static boolean isPossible(ByteBuf name) {
    return name.readableBytes() <= NAME_BYTES_MAX
        && ByteBufUtil.isText(name, StandardCharsets.US_ASCII);
  }
}
