package dev.ritsem.broker.server.handler.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.metadata.access.ScramRecord;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** What a node keeps of a password that a client has hashed with salt (RFC 5802). */
public final class ScramKeys {
  /** Each login copies the salt, and sends it to a client that has proved nothing yet. */
  private static final int SALT_BYTES_MAX = 1_024;

  private ScramKeys() {}

  /**
   * The name of a mechanism.
   *
   * @param type as requests write it
   * @throws WireException if there is no such mechanism
   */
  static String mechanism(byte type) {
    for (ScramMechanism mechanism : ScramMechanism.values()) {
      if (mechanism.type() == type) {
        return mechanism.mechanismName();
      }
    }
    throw new WireException(ErrorCode.UNSUPPORTED_SASL_MECHANISM, "Unknown SCRAM mechanism");
  }

  /** How responses write a mechanism. */
  static byte type(String mechanism) {
    return ScramMechanism.forMechanismName(mechanism).type();
  }

  /**
   * The keys.
   *
   * @throws WireException if it was hashed too few or too many times, or the name or salt is too
   *     long
   */
  public static ScramRecord derive(
      String user, String mechanism, byte[] salt, byte[] saltedPassword, int iterations) {
    ScramMechanism known = ScramMechanism.forMechanismName(mechanism);
    if (iterations < known.minIterations()) {
      throw new WireException(ErrorCode.UNACCEPTABLE_CREDENTIAL, "Too few iterations");
    }
    if (iterations > known.maxIterations()) {
      throw new WireException(ErrorCode.UNACCEPTABLE_CREDENTIAL, "Too many iterations");
    }
    if (user.length() > ClientNames.USER_CHARACTERS_MAX) {
      throw new WireException(
          ErrorCode.UNACCEPTABLE_CREDENTIAL,
          "Username must not be longer than %s characters"
              .formatted(ClientNames.USER_CHARACTERS_MAX));
    }
    if (salt.length > SALT_BYTES_MAX) {
      throw new WireException(
          ErrorCode.UNACCEPTABLE_CREDENTIAL,
          "Salt must not be longer than %s bytes".formatted(SALT_BYTES_MAX));
    }
    try {
      ScramFormatter formatter = new ScramFormatter(known);
      return new ScramRecord(
          user,
          mechanism,
          base64(salt),
          base64(formatter.storedKey(formatter.clientKey(saltedPassword))),
          base64(formatter.serverKey(saltedPassword)),
          iterations);
    } catch (NoSuchAlgorithmException | InvalidKeyException | IllegalArgumentException e) {
      throw new WireException(
          ErrorCode.UNACCEPTABLE_CREDENTIAL, "The salted password cannot be used");
    }
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
