package dev.ritsem.wire.transport;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.IdleThreads;
import io.netty.channel.ChannelHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates by SASL, after what {@code before} does.
 *
 * @param threads run the mechanism's steps, one per connection at a time. A step can block on a
 *     Kerberos or token server, so they are shared neither with the application nor with other
 *     clients.
 */
record SaslSecurity(
    ConnectionSecurity before, String mechanism, Supplier<SaslLogin> logins, Executor threads)
    implements ConnectionSecurity {
  private static final byte[] NOTHING = {};
  private static final int THREADS = 4;

  SaslSecurity(ConnectionSecurity before, String mechanism, Supplier<SaslLogin> logins) {
    this(before, mechanism, logins, IdleThreads.of("ritsem-sasl-client", THREADS));
  }

  @Override
  public @Nullable ChannelHandler encryption(BrokerAddress broker) {
    return before.encryption(broker);
  }

  @Override
  public CompletionStage<Void> authenticate(Exchange exchange, BrokerAddress broker) {
    return before
        .authenticate(exchange, broker)
        .thenCompose(done ->
            exchange.send(
                ApiKeys.SASL_HANDSHAKE, new SaslHandshakeRequestData().setMechanism(mechanism)))
        // A mechanism may ask another server, or compute for some milliseconds.
        .thenComposeAsync(
            answer -> begin(exchange, broker.host(), (SaslHandshakeResponseData) answer), threads);
  }

  private CompletionStage<Void> begin(
      Exchange exchange, String host, SaslHandshakeResponseData answer) {
    if (answer.errorCode() == ErrorCode.UNSUPPORTED_SASL_MECHANISM.code()) {
      throw new UnsupportedSaslMechanismException(
          "the broker does not support %s; its enabled mechanisms are %s"
              .formatted(mechanism, answer.mechanisms()));
    } else if (answer.errorCode() != ErrorCode.NONE.code()) {
      throw new SaslAuthenticationException(
          "the broker rejected %s authentication: %s"
              .formatted(mechanism, ErrorCode.of(answer.errorCode())));
    }
    SaslLogin login = logins.get();
    try {
      SaslClient client = login.newClient(host);
      return client.hasInitialResponse()
          ? respond(exchange, login, client, NOTHING)
          : send(exchange, login, client, NOTHING);
    } catch (SaslException e) {
      throw new CompletionException(e);
    }
  }

  private CompletionStage<Void> respond(
      Exchange exchange, SaslLogin login, SaslClient client, byte[] challenge) {
    try {
      byte[] message = login.respond(client, challenge);
      return message == null
          ? CompletableFuture.completedFuture(null)
          : send(exchange, login, client, message);
    } catch (SaslException e) {
      throw new CompletionException(e);
    }
  }

  private CompletionStage<Void> send(
      Exchange exchange, SaslLogin login, SaslClient client, byte[] message) {
    return exchange
        .send(ApiKeys.SASL_AUTHENTICATE, new SaslAuthenticateRequestData().setAuthBytes(message))
        .thenApply(answer -> challenge(exchange, (SaslAuthenticateResponseData) answer))
        .thenComposeAsync(
            challenge ->
                client.isComplete()
                    ? CompletableFuture.completedFuture(null)
                    : respond(exchange, login, client, challenge),
            threads);
  }

  private static byte[] challenge(Exchange exchange, SaslAuthenticateResponseData answer) {
    if (answer.errorCode() != ErrorCode.NONE.code()) {
      throw new SaslAuthenticationException(answer.errorMessage());
    }
    if (answer.sessionLifetimeMs() > 0) {
      exchange.onSession(answer.sessionLifetimeMs());
    }
    return answer.authBytes();
  }
}
