package dev.ritsem.broker.security;

import org.apache.kafka.common.security.scram.ScramCredential;
import org.jspecify.annotations.Nullable;

/** The users who authenticate by SCRAM. Thread-safe; does not block. */
@FunctionalInterface
public interface ScramCredentials {
  /** The credential of a user for a mechanism, or null if there is none. */
  @Nullable ScramCredential find(String user, String mechanism);

  /** The credential of a delegation token for a mechanism, or null if it is not valid. */
  default @Nullable TokenCredential findToken(String tokenId, String mechanism) {
    return null;
  }

  /**
   * The credential of a delegation token.
   *
   * @param owner the user for whom its clients act
   */
  record TokenCredential(String owner, long expiryMs, ScramCredential credential) {}
}
