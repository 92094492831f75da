package dev.ritsem.broker.metadata.token;

import dev.ritsem.broker.metadata.controller.ControllerRequest;

/** A request to the controller about delegation tokens. */
public sealed interface DelegationTokenRequest<R> extends ControllerRequest<R> {
  /** Stores a new token. The response is its expiry time. */
  record CreateDelegationToken(StoredToken token) implements DelegationTokenRequest<Long> {}

  /**
   * Changes the expiry time of a token, for its owner or a renewer. A time in the past removes it.
   * The response is the new expiry time, which is not after the token's maximum.
   */
  record ChangeTokenExpiry(String passwordHash, String principal, long nowMs, long expiryMs)
      implements DelegationTokenRequest<Long> {}

  /** Removes expired tokens. The response is their number. */
  record RemoveExpiredTokens(long nowMs) implements DelegationTokenRequest<Integer> {}
}
