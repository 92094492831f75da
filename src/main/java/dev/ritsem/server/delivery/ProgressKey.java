package dev.ritsem.server.delivery;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The key that signs the progress of one delay partition in its target topic, where clients can
 * write the same header.
 *
 * @param secret empty for progress that an older version has written without a signature
 */
record ProgressKey(String secret) {
  static final ProgressKey NONE = new ProgressKey("");

  private static final String ALGORITHM = "HmacSHA256";
  private static final int BYTES = 16;

  /** Not from the node's injected randomness, which is predictable. */
  static ProgressKey generate() {
    byte[] secret = new byte[BYTES];
    new SecureRandom().nextBytes(secret);
    return new ProgressKey(HexFormat.of().formatHex(secret));
  }

  /** The text, followed by its signature. */
  String sign(String text) {
    if (secret.isEmpty()) {
      return text;
    }
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(utf8(secret), ALGORITHM));
      return text + ";" + HexFormat.of().formatHex(mac.doFinal(utf8(text)), 0, BYTES);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has " + ALGORITHM, e);
    }
  }

  /** The text without its signature; null if this key has not signed it. */
  @Nullable String verify(String signed) {
    String text = signed.split(";", 2)[0];
    return MessageDigest.isEqual(utf8(sign(text)), utf8(signed)) ? text : null;
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
