package dev.ritsem.broker.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** Writes a frame as Akka's remoting does. An empty path means no actor. */
record ArteryFrame(long origin, int serializer, String sender, String recipient, String manifest) {
  static final int SELECTIONS = 6;
  static final int ARTERY = 17;
  static final int STRINGS = 20;
  static final String ACTOR = "akka://ritsem@host:1/user/actor";

  static ArteryFrame to(String recipient) {
    return new ArteryFrame(1, STRINGS, "", recipient, "");
  }

  /** The frame without its length. */
  ByteBuf envelope(byte[] message) {
    ByteBuf bytes = Unpooled.buffer().writeInt(0);
    bytes.writeLongLE(origin).writeIntLE(serializer);
    bytes.writeIntLE(28).writeIntLE(30 + sender.length());
    bytes.writeIntLE(32 + sender.length() + recipient.length());
    for (String literal : new String[] {sender, recipient, manifest}) {
      bytes.writeShortLE(literal.length()).writeBytes(literal.getBytes(ISO_8859_1));
    }
    return bytes.writeBytes(message);
  }

  static ByteBuf framed(ByteBuf envelope) {
    return Unpooled.buffer().writeIntLE(envelope.readableBytes()).writeBytes(envelope);
  }

  /** A valid frame with this message. */
  static ByteBuf of(String text) {
    return framed(to(ACTOR).envelope(text.getBytes(ISO_8859_1)));
  }

  /** The same, with one character for each byte. */
  static String textOf(String text) {
    return of(text).toString(ISO_8859_1);
  }
}
