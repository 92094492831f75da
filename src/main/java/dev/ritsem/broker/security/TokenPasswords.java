package dev.ritsem.broker.security;

import dev.ritsem.base.Sha256;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue.Section;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * The passwords of delegation tokens (KIP-48). They are derived from the token's id and the secret
 * that all nodes have, so the metadata does not contain them.
 */
public final class TokenPasswords {
  public static final Setting<Long> MAX_LIFETIME_MS =
      Setting.ofLong("delegation.token.max.lifetime.ms", 604_800_000L)
          .atLeast(1L)
          .documentation("Maximum lifetime of a delegation token, including renewals.")
          .build();

  public static final Setting<Long> EXPIRY_TIME_MS =
      Setting.ofLong("delegation.token.expiry.time.ms", 86_400_000L)
          .atLeast(1L)
          .documentation("How long a delegation token is valid without a renewal.")
          .build();

  public static final Setting<Long> EXPIRY_CHECK_INTERVAL_MS =
      Setting.ofLong("delegation.token.expiry.check.interval.ms", 3_600_000L)
          .atLeast(1L)
          .documentation("How often expired delegation tokens are removed.")
          .build();

  private static final Setting<String> SECRET_KEY =
      Setting.ofPassword("delegation.token.secret.key")
          .documentation(
              "The secret key from which delegation token passwords are derived. Use the same"
                  + " value on all nodes. If not set, delegation tokens are disabled. Changing"
                  + " the key invalidates all tokens.")
          .build();

  private static final String HMAC = "HmacSHA512";

  private final SecretKeySpec secret;

  private TokenPasswords(String secret) {
    this.secret = new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), HMAC);
  }

  /** Empty if the node has no secret for them. */
  public static Optional<TokenPasswords> of(Settings settings) {
    return settings
        .optional(SECRET_KEY)
        .filter(secret -> !secret.isEmpty())
        .map(TokenPasswords::new);
  }

  public static Section section() {
    return new Section(
        "Delegation tokens",
        "Short-lived passwords that a user creates for others, for example for the tasks of a job."
            + " Clients use them with SCRAM.",
        List.of(SECRET_KEY, MAX_LIFETIME_MS, EXPIRY_TIME_MS, EXPIRY_CHECK_INTERVAL_MS));
  }

  /** The password, which requests and responses call the token's HMAC. */
  public byte[] of(String tokenId) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(secret);
      return mac.doFinal(tokenId.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support " + HMAC, e);
    }
  }

  /** What checks the password of clients that authenticate by this SCRAM mechanism. */
  public ScramCredential credential(String tokenId, String mechanism) {
    ScramMechanism known = ScramMechanism.forMechanismName(mechanism);
    try {
      return new ScramFormatter(known)
          .generateCredential(
              Base64.getEncoder().encodeToString(of(tokenId)), known.minIterations());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(
          "this JVM does not support the algorithms of " + mechanism, e);
    }
  }

  /** Identifies a password and does not reveal it. */
  public static String hash(byte[] password) {
    return Base64.getEncoder().encodeToString(Sha256.of(password));
  }
}
