package dev.ritsem.broker.http;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.broker.http.HttpReply.Document;
import dev.ritsem.wire.transport.ClientNetwork;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who sends a request: by a password, a session of the console or a certificate.
 * Thread-safe.
 *
 * @param checks checks the passwords of unauthenticated clients, so that they do not keep the
 *     workers busy
 * @param rechecks checks the passwords that were right before; users take turns
 * @param failureDelayMs before a wrong password is answered
 */
record HttpUsers(
    HttpLogin login,
    HttpSessions sessions,
    FairExecutor checks,
    FairExecutor rechecks,
    int failureDelayMs) {

  /** Where pages begin and end a session, both with POST. */
  private static final String LOGIN = "/login";

  private static final String LOGOUT = "/logout";

  /** Browsers show their own dialogue for Basic, and only for that. */
  private static final String BASIC = "Basic realm=\"Ritsem\", charset=\"UTF-8\"";

  private static final String PAGE = "Session realm=\"Ritsem\"";

  /**
   * Where the password of a client is checked.
   *
   * @return null if the client has sent none
   */
  FairExecutor.@Nullable Place placeFor(HttpCredentials visitor) {
    String header = authorization(visitor);
    return header == null
        ? null
        : login
            .remembered(header, visitor.tls(), visitor.address())
            .map(user -> rechecks.place(user.toString()))
            .orElseGet(() -> checks.place(ClientNetwork.of(visitor.address())));
  }

  /** Protects the connection of a request with a password from floods, until that is checked. */
  void identify(Channel channel, HttpRequest request, OpenConnections connections) {
    if (OpenConnections.hasUser(channel) || !login.needsPassword()) {
      return;
    }
    HttpCredentials visitor = HttpCredentials.of(channel, request);
    String header = authorization(visitor);
    if (header != null) {
      login
          .remembered(header, visitor.tls(), visitor.address())
          .ifPresentOrElse(
              user -> connections.isOf(channel, user), () -> connections.isLoggingIn(channel));
    }
  }

  /**
   * The user who sends a request. Fails if the client must log in first.
   *
   * @param place as {@link #placeFor} has returned it
   */
  CompletionStage<KafkaPrincipal> user(
      HttpCredentials visitor, FairExecutor.@Nullable Place place) {
    checkEncryption(visitor);
    return CompletableFuture.completedFuture(visitor)
        .thenApplyAsync(
            one ->
                principal(one)
                    .orElseThrow(() ->
                        new HttpException(
                            HttpException.UNAUTHORIZED,
                            login.question(one.authorization() != null))),
            // Only the check of a password takes time.
            place != null ? place : Runnable::run);
  }

  private void checkEncryption(HttpCredentials visitor) {
    if (login.needsPassword() && !login.encrypts() && !visitor.address().isLoopbackAddress()) {
      throw new HttpException(
          HttpException.FORBIDDEN,
          "passwords are accepted only over TLS; add a SASL_SSL listener to enable HTTPS"
              + " on this node");
    }
  }

  /** Whether the client is still who it was. May block, as the check of a password does. */
  boolean mayStay(HttpCredentials visitor) {
    return visitor.isAnonymous() || principal(visitor).isPresent();
  }

  private Optional<KafkaPrincipal> principal(HttpCredentials visitor) {
    return login.principal(authorization(visitor), visitor.tls(), visitor.address());
  }

  private @Nullable String authorization(HttpCredentials visitor) {
    return visitor.authorization() == null && visitor.cookie() != null
        ? sessions.authorization(visitor.cookie()).orElse(null)
        : visitor.authorization();
  }

  /** Whether the user has logged in at the console, and so can log out. */
  boolean hasSession(HttpCredentials visitor) {
    return visitor.authorization() == null && authorization(visitor) != null;
  }

  /** Whether a request begins or ends a session. */
  static boolean changesSession(HttpRequest request) {
    return request.method().name().equals("POST")
        && (request.uri().equals(LOGIN) || request.uri().equals(LOGOUT));
  }

  /** Begins a session with the header Authorization, or ends one. */
  CompletionStage<Document> changeSession(
      HttpRequest request, HttpCredentials visitor, FairExecutor.@Nullable Place place) {
    boolean encrypted = visitor.tls() != null;
    if (visitor.cookie() != null) {
      sessions.end(visitor.cookie());
    }
    if (request.uri().equals(LOGOUT)) {
      return CompletableFuture.completedFuture(
          withCookie(SessionCookie.remove(request, encrypted)));
    }
    String header = visitor.authorization();
    if (!login.needsPassword() || header == null) {
      throw HttpException.badRequest(
          "starting a session requires the Authorization header and a node that accepts passwords");
    }
    return user(visitor, place)
        .thenApply(user ->
            withCookie(SessionCookie.set(request, sessions.begin(user, header), encrypted)));
  }

  private static Document withCookie(String cookie) {
    return HttpReply.json(Map.of()).with(Map.of("Set-Cookie", cookie));
  }

  /** The response to a client that has to log in. */
  Document question(HttpException fault, HttpCredentials visitor) {
    return fault.document().with(Map.of("WWW-Authenticate", visitor.page() ? PAGE : BASIC));
  }

  /** Only the response to a wrong password is delayed, which makes guessing slow. */
  int delayMs(HttpCredentials visitor) {
    return visitor.authorization() == null ? 0 : failureDelayMs;
  }
}
