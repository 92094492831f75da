package dev.ritsem.base;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.UUID;

/**
 * The unique id of a topic (KIP-516). A topic that is deleted and created again with the same name
 * has a new id. The text form is Kafka's: 16 bytes in URL-safe Base64 without padding.
 */
public record TopicId(long mostSignificantBits, long leastSignificantBits)
    implements Comparable<TopicId> {
  /** The value for a missing id, in request versions with topic names. */
  public static final TopicId ZERO = new TopicId(0, 0);

  public static TopicId of(UUID uuid) {
    return new TopicId(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits());
  }

  /**
   * Parses the Base64 form.
   *
   * @throws IllegalArgumentException if the text is not the Base64 form of 16 bytes
   */
  public static TopicId parse(String text) {
    byte[] bytes = Base64.getUrlDecoder().decode(text);
    if (bytes.length != 16) {
      throw new IllegalArgumentException(
          "topic id '" + text + "' has " + bytes.length + " bytes instead of 16");
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return new TopicId(buffer.getLong(), buffer.getLong());
  }

  @Override
  public int compareTo(TopicId other) {
    int high = Long.compare(mostSignificantBits, other.mostSignificantBits);
    return high != 0 ? high : Long.compare(leastSignificantBits, other.leastSignificantBits);
  }

  @Override
  public String toString() {
    byte[] bytes =
        ByteBuffer.allocate(16).putLong(mostSignificantBits).putLong(leastSignificantBits).array();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
