package dev.ritsem.broker.registry;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What is registered under an id. Equal contents have the same id in all subjects of a context.
 *
 * @param type {@code AVRO}, {@code PROTOBUF} or {@code JSON}
 * @param text in its canonical form
 * @param metadata properties and tags that clients have given; not interpreted, except for the
 *     property that compatibility groups use
 * @param ruleSet rules for the clients' serialisers; not interpreted
 */
public record SchemaContent(
    String type,
    String text,
    List<SchemaReference> references,
    @Nullable JsonFragment metadata,
    @Nullable JsonFragment ruleSet) {
  /** The type of schemas that do not name theirs. */
  public static final String AVRO = "AVRO";

  /** The objects of a reference, without their characters. */
  private static final int REFERENCE_BYTES = 120;

  public SchemaContent {
    references = List.copyOf(references);
  }

  /**
   * The global id, which records can have in a header. It is the same in all registries, if the
   * schema has neither metadata nor rules.
   */
  UUID guid() {
    MessageDigest digest = md5();
    digest.update(bytes(text));
    for (SchemaReference reference : references) {
      digest.update(bytes(reference.name()));
      digest.update(bytes(reference.subject()));
      digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(reference.version()).flip());
    }
    if (metadata != null) {
      digest.update(bytes(metadata.json()));
    }
    if (ruleSet != null) {
      digest.update(bytes(ruleSet.json()));
    }
    ByteBuffer hash = ByteBuffer.wrap(digest.digest());
    return new UUID(hash.getLong(), hash.getLong());
  }

  /** An estimate of the memory that this takes. */
  long sizeInBytes() {
    return 2L * (type.length() + text.length())
        + references.stream()
            .mapToLong(one -> 2L * (one.name().length() + one.subject().length()) + REFERENCE_BYTES)
            .sum()
        + (metadata == null ? 0 : metadata.sizeInBytes())
        + (ruleSet == null ? 0 : ruleSet.sizeInBytes());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static MessageDigest md5() {
    try {
      return MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("MD5 is not available", e);
    }
  }
}
