package dev.ritsem.broker.metadata.token;

import java.util.List;

/**
 * A delegation token without its password, like Kafka's DelegationTokenRecord. Principals are
 * written as {@code User:alice}.
 *
 * @param passwordHash finds the token of a password, and does not reveal it
 * @param requester has created the token, possibly for another owner
 * @param renewers may renew and expire it, like the owner
 * @param maxMs when it ends at the latest
 * @param expiryMs when it ends unless it is renewed
 */
public record StoredToken(
    String id,
    String passwordHash,
    String owner,
    String requester,
    List<String> renewers,
    long issuedMs,
    long maxMs,
    long expiryMs) {
  public StoredToken {
    renewers = List.copyOf(renewers);
  }

  /** Whether it is valid no longer. */
  public boolean isExpired(long nowMs) {
    return expiryMs < nowMs || maxMs < nowMs;
  }

  StoredToken expiringAt(long otherExpiryMs) {
    return new StoredToken(
        id,
        passwordHash,
        owner,
        requester,
        renewers,
        issuedMs,
        maxMs,
        Math.min(maxMs, otherExpiryMs));
  }
}
