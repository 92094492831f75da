package dev.ritsem.wire.calls;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The SCRAM credentials of all users, which a link copies. They allow guessing passwords offline.
 */
public record CredentialsReport(List<Credential> credentials) {
  /**
   * One credential (RFC 5802).
   *
   * @param salt in Base64, like the keys
   */
  public record Credential(
      String user,
      String mechanism,
      String salt,
      String storedKey,
      String serverKey,
      int iterations) {
    public Credential {
      Stream.of(user, mechanism, salt, storedKey, serverKey).forEach(Objects::requireNonNull);
    }

    @Override
    public String toString() {
      return "Credential[user=%s, mechanism=%s]".formatted(user, mechanism);
    }
  }
}
