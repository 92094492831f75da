package dev.ritsem.broker.security;

import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCredentialCallback;

/** Finds the credential of the user or delegation token that authenticates by SCRAM. */
final class ScramCallbacks implements AuthenticateCallbackHandler {
  private final String mechanism;
  private final ScramCredentials credentials;

  ScramCallbacks(String mechanism, ScramCredentials credentials) {
    this.mechanism = mechanism;
    this.credentials = credentials;
  }

  @Override
  public void configure(
      Map<String, ?> configs, String saslMechanism, List<AppConfigurationEntry> entries) {
    // Users are in the cluster's metadata, not in settings.
  }

  @Override
  public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
    String user = "";
    for (Callback callback : callbacks) {
      switch (callback) {
        case NameCallback name -> user = name.getDefaultName();
        case DelegationTokenCredentialCallback wanted -> {
          ScramCredentials.TokenCredential found = credentials.findToken(user, mechanism);
          if (found != null) {
            wanted.tokenOwner(found.owner());
            wanted.tokenExpiryTimestamp(found.expiryMs());
            wanted.scramCredential(found.credential());
          }
        }
        case ScramCredentialCallback wanted -> {
          ScramCredential found = credentials.find(user, mechanism);
          if (found != null) {
            wanted.scramCredential(found);
          }
        }
        default -> throw new UnsupportedCallbackException(callback);
      }
    }
  }

  @Override
  public void close() {
    // Nothing is held.
  }
}
