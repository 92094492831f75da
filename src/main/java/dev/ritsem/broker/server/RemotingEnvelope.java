package dev.ritsem.broker.server;

import static dev.ritsem.broker.akkainternal.RemoteMessages.PATH_BYTES_MAX;
import static dev.ritsem.broker.akkainternal.RemoteMessages.PATH_DEPTH_MAX;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a frame for Akka's remoting begins like those that nodes send. Akka caches the paths
 * in a header whatever their size, and fails or stalls its inbound stream at some.
 *
 * <p>The header is little-endian: a version, flags, two versions of compression tables, the
 * sender's UID, the serializer, and three tags. The sender's path, the recipient's path and the
 * manifest follow, each after two bytes with its length. An empty path means no actor.
 */
final class RemotingEnvelope {
  static final int MANIFEST_BYTES_MAX = 512;

  private static final int SERIALIZER_AT = 12;
  private static final int TAGS_AT = 16;
  private static final int LITERALS_AT = 28;

  /** The bits of a tag that refer to a compression table. */
  private static final int COMPRESSED = 0xff000000;

  /** Akka loads its manifest as a class, and then fails to deliver the null. */
  private static final int NULL_SERIALIZER = 0;

  private static final int ARTERY_SERIALIZER = 17;

  /** What the control stream handles itself: all of Akka's {@code ControlMessage}s in use. */
  private static final Set<String> FOR_CONTROL_STREAM = Set.of("a", "b", "d", "e", "k", "l", "o");

  /** What the ordinary stream handles itself: termination, handshake and flush. */
  private static final Set<String> FOR_ORDINARY_STREAM = Set.of("b", "d", "o");

  private static final String NAME = "[!-~&&[^/?#]]++";

  /** Below {@code /remote}, the stream would wait a second for an actor to be deployed. */
  private static final Pattern PATH =
      Pattern.compile(
          "akka://%1$s(?!/remote\\b)(?:/|(?:/%1$s){1,%2$s}(?:#(?<uid>-?[0-9]{1,10}))?)"
              .formatted(NAME, PATH_DEPTH_MAX));

  private RemotingEnvelope() {}

  /**
   * What the frame has that those of nodes do not, or empty if it is acceptable.
   *
   * @param envelope the frame without its length, from index 0; it is not changed
   * @param isControl whether it is for the control stream
   */
  static Optional<String> fault(ByteBuf envelope, boolean isControl) {
    if (envelope.readableBytes() < LITERALS_AT) {
      return Optional.of("no header");
    }
    if (envelope.getShort(0) != 0) {
      return Optional.of("an unknown version or flag");
    }
    for (int at = TAGS_AT; at < LITERALS_AT; at += Integer.BYTES) {
      if ((envelope.getIntLE(at) & COMPRESSED) != 0) {
        return Optional.of("a compressed header");
      }
    }
    int serializer = envelope.getIntLE(SERIALIZER_AT);
    if (serializer == NULL_SERIALIZER) {
      return Optional.of("no message");
    }
    ByteBuf literals = envelope.slice().skipBytes(LITERALS_AT);
    String sender = read(literals, PATH_BYTES_MAX);
    if (sender == null || !isActorOrNone(sender)) {
      return Optional.of("an invalid sender");
    }
    String recipient = read(literals, PATH_BYTES_MAX);
    if (recipient == null || !isActorOrNone(recipient)) {
      return Optional.of("an invalid recipient");
    }
    String manifest = read(literals, MANIFEST_BYTES_MAX);
    if (manifest == null) {
      return Optional.of("an invalid manifest");
    }
    boolean isForStream =
        serializer == ARTERY_SERIALIZER
            && (isControl ? FOR_CONTROL_STREAM : FOR_ORDINARY_STREAM).contains(manifest);
    return recipient.isEmpty() && !isForStream ? Optional.of("no recipient") : Optional.empty();
  }

  /** Null if the literal is too long or incomplete. */
  private static @Nullable String read(ByteBuf literals, int bytesMax) {
    if (!literals.isReadable(Short.BYTES)) {
      return null;
    }
    int length = literals.readUnsignedShortLE();
    return length <= Math.min(bytesMax, literals.readableBytes())
        ? literals.readString(length, StandardCharsets.ISO_8859_1)
        : null;
  }

  private static boolean isActorOrNone(String path) {
    Matcher matcher = PATH.matcher(path);
    if (!matcher.matches()) {
      return path.isEmpty();
    }
    String digits = matcher.group("uid");
    long uid = digits == null ? 0 : Long.parseLong(digits);
    return uid == (int) uid;
  }
}
