package dev.ritsem.broker.security;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * SCRAM credentials of users that do not exist. The salt of a name stays the same, on all nodes, so
 * an unauthenticated client cannot tell these users from others. No password fits them.
 */
final class DecoyCredentials {
  private static final String HMAC = "HmacSHA512";

  /** The size of the salts that Kafka's clients make: a number, written as text. */
  private static final int SALT_BITS = 130;

  private final Mac mac;

  /**
   * @param secret which all nodes have, and unauthenticated clients do not
   */
  DecoyCredentials(String secret) {
    try {
      mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), HMAC));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support " + HMAC, e);
    }
  }

  ScramCredential find(String user, ScramMechanism mechanism, int iterations) {
    String salt =
        new BigInteger(1, digest("salt", user, mechanism))
            .mod(BigInteger.ONE.shiftLeft(SALT_BITS))
            .toString(Character.MAX_RADIX);
    int keyBytes = mechanism == ScramMechanism.SCRAM_SHA_256 ? 32 : 64;
    return new ScramCredential(
        salt.getBytes(StandardCharsets.UTF_8),
        Arrays.copyOf(digest("stored key", user, mechanism), keyBytes),
        Arrays.copyOf(digest("server key", user, mechanism), keyBytes),
        iterations);
  }

  private byte[] digest(String purpose, String user, ScramMechanism mechanism) {
    String text = String.join("\0", purpose, mechanism.mechanismName(), user);
    return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
  }
}
