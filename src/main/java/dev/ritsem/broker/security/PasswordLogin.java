package dev.ritsem.broker.security;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Clock;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.jspecify.annotations.Nullable;

/**
 * Checks the user name and password of a client that does not speak SASL. This class plays the SASL
 * client, so that the same users can log in as at the listener, with the same principals.
 */
public final class PasswordLogin {
  /** A longer password would be hashed thousands of times, before the user is known. */
  private static final int SCRAM_PASSWORD_MAX = 1_000;

  private PasswordLogin() {}

  /** The principal with this name and password; empty if they are wrong. May block. */
  public static Optional<KafkaPrincipal> check(
      ListenerSecurity security,
      String user,
      String password,
      InetAddress client,
      @Nullable SSLSession tls,
      Clock clock) {
    boolean plainIsEnough = security.mechanisms().stream().anyMatch(SaslMechanism::takesScramUsers);
    return security.mechanisms().stream()
        .filter(one -> !plainIsEnough || one.takesScramUsers())
        .map(SaslMechanism::name)
        .filter(ClientProof::takesPassword)
        .map(name ->
            check(
                security.newExchange(client, () -> Optional.ofNullable(tls), clock),
                name,
                user,
                password))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<KafkaPrincipal> check(
      SaslExchange exchange, String mechanism, String user, String password) {
    exchange.handshake(mechanism, false);
    try {
      if (mechanism.equals(PlainSaslServer.PLAIN_MECHANISM)) {
        exchange.authenticate(("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8));
      } else if (password.length() <= SCRAM_PASSWORD_MAX) {
        scram(exchange, mechanism, user, password);
      }
    } catch (SaslException e) {
      // The server's messages do not fit the password.
      return Optional.empty();
    }
    return exchange.isAuthenticated() ? Optional.of(exchange.principal()) : Optional.empty();
  }

  private static void scram(SaslExchange exchange, String mechanism, String user, String password)
      throws SaslException {
    ScramSaslClient client;
    try {
      client =
          new ScramSaslClient(
              ScramMechanism.forMechanismName(mechanism), new Credentials(user, password));
    } catch (NoSuchAlgorithmException e) {
      throw new SaslException("mechanism " + mechanism + " cannot be used", e);
    }
    byte[] message = client.evaluateChallenge(new byte[0]);
    while (!client.isComplete()) {
      SaslAuthenticateResponseData response = exchange.authenticate(message);
      if (response == null || response.errorCode() != ErrorCode.NONE.code()) {
        return;
      }
      message = client.evaluateChallenge(response.authBytes());
    }
  }

  private record Credentials(String user, String password) implements CallbackHandler {
    @Override
    public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
      for (Callback callback : callbacks) {
        if (callback instanceof NameCallback name) {
          name.setName(user);
        } else if (callback instanceof PasswordCallback secret) {
          secret.setPassword(password.toCharArray());
        } else {
          throw new UnsupportedCallbackException(callback);
        }
      }
    }
  }
}
