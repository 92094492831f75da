package dev.ritsem.broker.security;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Clock;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.kerberos.KerberosError;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The authentication of one client by SASL, at the beginning of its connection and again when its
 * session ends (KIP-368). Used on the connection's event loop, except {@link Check#run}: while
 * another thread checks credentials, the client stays as it was.
 */
public final class SaslExchange {
  private enum State {
    /** The client must choose a mechanism. */
    UNAUTHENTICATED,
    /** The mechanism's messages go back and forth. */
    AUTHENTICATING,
    AUTHENTICATED,
    /** The connection is going to be closed. */
    FAILED
  }

  private static final Logger log = LoggerFactory.getLogger(SaslExchange.class);

  /** A client that authenticates again more often than this gets an error, as from Kafka. */
  private static final long RENEWAL_INTERVAL_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

  /**
   * SCRAM and GSSAPI keep the first message until the last one, with objects for each extension, or
   * for each name and authorization in a ticket.
   */
  private static final long HELD_BYTES_PER_BYTE = 24;

  /**
   * A request without the mechanism's message: the longest client ID has 32 KB, and the rest is for
   * other fields. Client IDs are usually short, so a message that is too long by less than this is
   * still read, and its client gets an error that says so.
   */
  private static final int OTHER_FIELDS_BYTES_MAX = 40_960;

  private final ListenerSecurity security;
  private final InetAddress client;
  private final Supplier<Optional<SSLSession>> tls;
  private final Clock clock;

  private State state = State.UNAUTHENTICATED;

  private @Nullable SaslMechanism mechanism;
  private @Nullable SaslServer server;

  /** Whether the mechanism's messages come without the headers of requests. */
  private boolean raw;

  /** Whether the mechanism has accepted a message since the handshake. */
  private boolean begun;

  private int largestMessageBytes;

  /** Who the client was when it first authenticated: it must stay the same. */
  private @Nullable KafkaPrincipal principal;

  /** When the session ends; null if it does not. */
  private @Nullable Long endNanos;

  /** When the client last began to authenticate again; null if it never did. */
  private @Nullable Long renewalNanos;

  /** Checks one message of the mechanism. */
  @FunctionalInterface
  public interface Check {
    /** Runs on any thread and may block. The result takes effect by {@link #complete}. */
    Checked run();
  }

  /**
   * The result of a check.
   *
   * @param response null if a later attempt may succeed: after an error clients do not try again
   * @param principal null unless the client has proved who it is
   * @param sessionMs how long the client's session lasts; null if it does not end
   */
  public record Checked(
      @Nullable SaslAuthenticateResponseData response,
      @Nullable KafkaPrincipal principal,
      @Nullable Long sessionMs) {}

  SaslExchange(
      ListenerSecurity security,
      InetAddress client,
      Supplier<Optional<SSLSession>> tls,
      Clock clock) {
    this.tls = tls;
    this.security = security;
    this.client = client;
    this.clock = clock;
  }

  /** Whether a request of this API may be answered now; if not, the connection is to be closed. */
  public boolean admits(short apiKey) {
    return switch (state) {
      case UNAUTHENTICATED ->
          apiKey == ApiKeys.API_VERSIONS.id || apiKey == ApiKeys.SASL_HANDSHAKE.id;
      case AUTHENTICATING ->
          apiKey == ApiKeys.SASL_AUTHENTICATE.id || apiKey == ApiKeys.API_VERSIONS.id;
      case AUTHENTICATED ->
          apiKey == ApiKeys.SASL_HANDSHAKE.id
              || endNanos == null
              || clock.nanoTime() - endNanos < 0;
      case FAILED -> false;
    };
  }

  /** Whether the client has chosen a mechanism, and not completed its exchange yet. */
  public boolean isAuthenticating() {
    return state == State.AUTHENTICATING;
  }

  public boolean isAuthenticated() {
    return state == State.AUTHENTICATED;
  }

  /** Whether the next frame is a message of the mechanism, and no request. */
  public boolean expectsRawMessage() {
    return state == State.AUTHENTICATING && raw;
  }

  /** The length of the longest frame that can be valid next, unless the client is authenticated. */
  public long frameBytesMax() {
    long messageBytes = isAuthenticating() && mechanism != null ? mechanism.messageBytesMax() : 0;
    return expectsRawMessage() ? messageBytes : messageBytes + OTHER_FIELDS_BYTES_MAX;
  }

  /**
   * Answers the client's choice of a mechanism.
   *
   * @param rawMessages whether its messages follow without the headers of requests
   */
  public SaslHandshakeResponseData handshake(String name, boolean rawMessages) {
    if (state == State.AUTHENTICATED) {
      long now = clock.nanoTime();
      if (endNanos == null
          || (renewalNanos != null && now - renewalNanos < RENEWAL_INTERVAL_NANOS_MIN)) {
        return new SaslHandshakeResponseData().setErrorCode(ErrorCode.ILLEGAL_SASL_STATE.code());
      }
      renewalNanos = now;
    }
    List<String> enabled = security.mechanisms().stream().map(SaslMechanism::name).toList();
    SaslHandshakeResponseData response = new SaslHandshakeResponseData().setMechanisms(enabled);
    SaslMechanism chosen =
        security.mechanisms().stream()
            .filter(one -> one.name().equals(name))
            .findFirst()
            .orElse(null);
    boolean changed = mechanism != null && !mechanism.name().equals(name);
    if (chosen == null || changed) {
      state = State.FAILED;
      return response.setErrorCode(ErrorCode.UNSUPPORTED_SASL_MECHANISM.code());
    }
    server = chosen.newServer(client.getHostAddress());
    mechanism = chosen;
    raw = rawMessages;
    begun = false;
    largestMessageBytes = 0;
    state = State.AUTHENTICATING;
    return response;
  }

  /** Prepares the check of a message of the mechanism. */
  public Check check(byte[] message) {
    SaslMechanism chosen = mechanism;
    SaslServer checking = server;
    if (state != State.AUTHENTICATING || chosen == null || checking == null) {
      return () ->
          failed(
              ErrorCode.ILLEGAL_SASL_STATE,
              "SaslAuthenticate request received after successful authentication");
    }
    if (message.length > chosen.messageBytesMax()) {
      String reason =
          "Authentication failed: the %s message has %s bytes; the maximum is %s"
              .formatted(chosen.name(), message.length, chosen.messageBytesMax());
      return () -> failed(ErrorCode.SASL_AUTHENTICATION_FAILED, reason);
    }
    largestMessageBytes = Math.max(largestMessageBytes, message.length);
    boolean first = !begun;
    boolean withoutHeaders = raw;
    return () -> check(message, first, withoutHeaders, chosen, checking);
  }

  private Checked check(
      byte[] message,
      boolean first,
      boolean withoutHeaders,
      SaslMechanism chosen,
      SaslServer checking) {
    try {
      chosen.checkShape(message);
      byte[] admitted = first ? chosen.firstMessage(message, clock) : message;
      if (admitted == null) {
        return new Checked(null, null, null);
      }
      byte[] answer = checking.evaluateResponse(admitted);
      SaslAuthenticateResponseData response =
          new SaslAuthenticateResponseData()
              .setAuthBytes(answer == null && !withoutHeaders ? new byte[0] : answer);
      if (!checking.isComplete()) {
        return new Checked(response, null, null);
      }
      KafkaPrincipal proved = security.principal(checking, client, tls.get());
      Long sessionMs = chosen.sessionMs(checking, clock.nowMs());
      checking.dispose();
      return new Checked(response, proved, sessionMs);
    } catch (SaslAuthenticationException e) {
      return failed(ErrorCode.SASL_AUTHENTICATION_FAILED, e.getMessage());
    } catch (StackOverflowError e) {
      // Kafka's regular expressions recurse, and the limit for a message of SCRAM can be raised.
      return failed(
          ErrorCode.SASL_AUTHENTICATION_FAILED,
          "Authentication failed: the %s message is too complex".formatted(chosen.name()));
    } catch (SaslException | RuntimeException e) {
      // What failed may tell an unauthenticated client too much.
      log.debug("Authentication of {} with {} failed", client, chosen.name(), e);
      KerberosError kerberos = KerberosError.fromException(e);
      return kerberos != null && kerberos.retriable()
          ? new Checked(null, null, null)
          : failed(
              ErrorCode.SASL_AUTHENTICATION_FAILED,
              "Authentication failed due to invalid credentials with SASL mechanism "
                  + chosen.name());
    }
  }

  private static Checked failed(ErrorCode error, @Nullable String message) {
    return new Checked(
        new SaslAuthenticateResponseData().setErrorCode(error.code()).setErrorMessage(message),
        null,
        null);
  }

  /**
   * Takes the result of a check and returns the response. After an error, and without a response
   * (null), the connection is to be closed. The response to a raw message has no bytes (null) if
   * nothing is to be sent.
   */
  public @Nullable SaslAuthenticateResponseData complete(Checked checked) {
    SaslAuthenticateResponseData response = checked.response();
    KafkaPrincipal proved = checked.principal();
    if (response == null || response.errorCode() != ErrorCode.NONE.code()) {
      state = State.FAILED;
      return response;
    }
    begun = true;
    if (proved == null) {
      // SCRAM keeps its own first message too, with the salt.
      byte[] answer = response.authBytes();
      largestMessageBytes = Math.max(largestMessageBytes, answer == null ? 0 : answer.length);
      return response;
    }
    server = null;
    if (principal != null && !principal.equals(proved)) {
      state = State.FAILED;
      return failed(
              ErrorCode.SASL_AUTHENTICATION_FAILED,
              "Cannot change principals during re-authentication from %s to %s"
                  .formatted(principal, proved))
          .response();
    }
    principal = proved;
    state = State.AUTHENTICATED;
    Long sessionMs = checked.sessionMs();
    if (sessionMs == null) {
      endNanos = null;
      return response;
    }
    endNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(sessionMs);
    return response.setSessionLifetimeMs(sessionMs);
  }

  /** What the mechanism keeps in memory while it waits for the client's next message. */
  public long heldBytes() {
    boolean keeps = ScramMechanism.isScram(mechanism()) || mechanism().equals(SaslMechanism.GSSAPI);
    return isAuthenticating() && keeps ? HELD_BYTES_PER_BYTE * largestMessageBytes : 0;
  }

  /** Checks a message and takes the result, on one thread. */
  @Nullable SaslAuthenticateResponseData authenticate(byte[] message) {
    return complete(check(message).run());
  }

  /** The name of the mechanism that the client has chosen; empty before. */
  public String mechanism() {
    return mechanism == null ? "" : mechanism.name();
  }

  /** Who the client is; ANONYMOUS before it is authenticated. */
  public KafkaPrincipal principal() {
    return principal == null ? KafkaPrincipal.ANONYMOUS : principal;
  }
}
