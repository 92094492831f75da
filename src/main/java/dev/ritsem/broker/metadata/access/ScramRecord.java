package dev.ritsem.broker.metadata.access;

/**
 * A user's credential for one SCRAM mechanism (RFC 5802), like Kafka's UserScramCredentialRecord.
 * It does not contain the password, but allows guessing it offline, so {@link #toString} omits the
 * keys.
 *
 * @param mechanism for example {@code SCRAM-SHA-256}
 * @param salt in Base64, like the keys
 */
public record ScramRecord(
    String user,
    String mechanism,
    String salt,
    String storedKey,
    String serverKey,
    int iterations) {
  @Override
  public String toString() {
    return "ScramRecord[user=%s, mechanism=%s, iterations=%s]"
        .formatted(user, mechanism, iterations);
  }
}
