package dev.ritsem.broker.http;

import dev.ritsem.base.Sha256;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.security.ClientProof;
import dev.ritsem.broker.security.ListenerSecurity;
import dev.ritsem.broker.security.PasswordLogin;
import dev.ritsem.broker.security.ScramCredentials;
import dev.ritsem.broker.security.TokenLogin;
import dev.ritsem.broker.server.Listener;
import dev.ritsem.broker.server.SocketServerSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Who an HTTP client is. As soon as one listener for clients demands a login, so does HTTP: a
 * password before a certificate. It uses TLS if one of them does. The order of the listeners does
 * not matter. Otherwise clients are anonymous. Thread-safe.
 */
public final class HttpLogin implements AutoCloseable {
  /** Checking a SCRAM password takes milliseconds, and a browser sends it with each request. */
  private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final int REMEMBERED_MAX = 1_000;
  private static final String BASIC = "Basic ";
  private static final String BEARER = "Bearer ";

  /** The listener name that a principal builder sees for clients without a login. */
  private static final String LISTENER = "HTTP";

  private final ClientProof proof;

  /** The listener that names the clients; null if they are anonymous. */
  private final @Nullable ListenerSecurity users;

  /** The listener that checks tokens; null without {@link SingleSignOn}. */
  private final @Nullable ListenerSecurity tokens;

  /** The listener whose keys are used; null without TLS. Mostly the same. */
  private final @Nullable ListenerSecurity keys;

  private final Clock clock;

  /** The principals of the logins that were checked lately. */
  private final Map<Attempt, Checked> checked = new ConcurrentHashMap<>();

  /** The places of those. One user can have many logins, for example from many addresses. */
  private final SharedBudget<String> places = new SharedBudget<>(REMEMBERED_MAX);

  /**
   * A principal builder may use the address and the certificates as well as the user name.
   *
   * @param digest of the credentials and the certificates: passwords do not stay in memory, and a
   *     parsed chain can take over 1 MB
   */
  private record Attempt(String digest, InetAddress client) {
    static Attempt of(Credentials credentials, @Nullable SSLSession session, InetAddress client) {
      MessageDigest digest = Sha256.newDigest();
      digest.update(Sha256.of(credentials.text()));
      try {
        if (session != null) {
          for (Certificate certificate : session.getPeerCertificates()) {
            digest.update(Sha256.of(certificate.getEncoded()));
          }
        }
      } catch (SSLPeerUnverifiedException e) {
        // The client has no certificate.
      } catch (CertificateEncodingException e) {
        throw new IllegalStateException("a received certificate has no encoding", e);
      }
      return new Attempt(HexFormat.of().formatHex(digest.digest()), client);
    }
  }

  private record Checked(
      KafkaPrincipal principal, long sinceNanos, SharedBudget<String>.Claim place) {}

  private HttpLogin(
      ClientProof proof,
      @Nullable ListenerSecurity users,
      @Nullable ListenerSecurity tokens,
      @Nullable ListenerSecurity keys,
      Clock clock) {
    this.tokens = tokens;
    this.proof = proof;
    this.users = users;
    this.keys = keys;
    this.clock = clock;
  }

  /** What a listener demands. */
  private record Demand(Listener listener, SecurityProtocol protocol, ClientProof proof) {
    static Demand of(Settings settings, Listener listener) {
      SecurityProtocol protocol = SecurityProtocol.forName(listener.securityProtocol());
      return new Demand(listener, protocol, ClientProof.of(settings, listener.name(), protocol));
    }

    boolean encrypts() {
      return protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
    }

    ListenerSecurity load(Settings settings, ScramCredentials credentials) {
      return new ListenerSecurity(settings, listener.name(), protocol, credentials);
    }
  }

  /**
   * The listeners that HTTP follows.
   *
   * @param users whose users log in
   * @param keys whose keys are used; null without TLS
   */
  record Choice(Demand users, @Nullable Demand keys) {
    static Choice of(Settings settings) {
      List<Demand> demands =
          SocketServerSettings.of(settings).listeners().stream()
              .map(listener -> Demand.of(settings, listener))
              // The strictest one first; of equal ones, that with TLS.
              .sorted(
                  Comparator.comparing(Demand::proof).thenComparing(Demand::encrypts).reversed())
              .toList();
      Demand strictest = demands.get(0);
      return new Choice(
          strictest,
          strictest.encrypts()
              ? strictest
              : demands.stream()
                  // A listener that demands certificates would demand them of browsers, too.
                  .filter(one -> one.encrypts() && one.proof() != ClientProof.CERTIFICATE)
                  .findFirst()
                  .orElse(null));
    }

    ClientProof proof() {
      return users.proof();
    }

    boolean encrypts() {
      return keys != null;
    }
  }

  /**
   * Reads what the node's listeners demand, and loads the keys.
   *
   * @throws dev.ritsem.base.config.SettingsException if keys cannot be used
   */
  public static HttpLogin of(Settings settings, ScramCredentials credentials, Clock clock) {
    Choice choice = Choice.of(settings);
    Demand keysOf = choice.keys();
    ListenerSecurity keys = keysOf == null ? null : keysOf.load(settings, credentials);
    ListenerSecurity users =
        choice.proof() == ClientProof.NONE
            ? (keys == null ? plaintext(settings, credentials) : null)
            : choice.users().equals(keysOf) ? keys : choice.users().load(settings, credentials);
    ListenerSecurity tokens =
        tokenListener(settings)
            .map(one -> one.equals(choice.users()) ? users : one.load(settings, credentials))
            .orElse(null);
    return new HttpLogin(choice.proof(), users, tokens, keys, clock);
  }

  /**
   * Checks the settings of single sign-on, without loading keys.
   *
   * @throws SettingsException if it could not work, or would admit more than its listener
   */
  public static void checkSingleSignOn(Settings settings) {
    var _ = tokenListener(settings);
  }

  private static Optional<Demand> tokenListener(Settings settings) {
    if (SingleSignOn.of(settings).isEmpty()) {
      return Optional.empty();
    }
    String wanted = settings.get(SingleSignOn.LISTENER);
    List<Demand> candidates =
        SocketServerSettings.of(settings).listeners().stream()
            .filter(listener -> wanted.isEmpty() || listener.name().equalsIgnoreCase(wanted))
            .map(listener -> Demand.of(settings, listener))
            .filter(one ->
                one.protocol().name().startsWith("SASL")
                    && TokenLogin.isEnabled(settings, one.listener().name()))
            .toList();
    if (candidates.size() != 1) {
      throw new SettingsException(
          "Single sign-on needs one listener with OAUTHBEARER in sasl.enabled.mechanisms, but there are %s. Enable the mechanism, or choose a listener with %s"
              .formatted(candidates.size(), SingleSignOn.LISTENER.name()));
    }
    Demand chosen = candidates.getFirst();
    Choice choice = Choice.of(settings);
    if (choice.proof() == ClientProof.CERTIFICATE) {
      throw new SettingsException(
          "Single sign-on is not possible, because HTTP clients log in with the certificates of listener %s. Add a listener with passwords, or remove %s"
              .formatted(choice.users().listener().name(), SingleSignOn.CLIENT_ID.name()));
    }
    if (TokenLogin.needsCertificate(settings, chosen.listener().name())
        && !chosen.equals(choice.keys())) {
      throw new SettingsException(
          "Single sign-on would accept the tokens of listener %s without the certificate that it requires. Choose another one with %s"
              .formatted(chosen.listener().name(), SingleSignOn.LISTENER.name()));
    }
    return Optional.of(chosen);
  }

  private static @Nullable ListenerSecurity plaintext(
      Settings settings, ScramCredentials credentials) {
    return ListenerSecurity.hasPrincipalBuilder(settings, LISTENER)
        ? new ListenerSecurity(settings, LISTENER, SecurityProtocol.PLAINTEXT, credentials)
        : null;
  }

  /** Whether clients need no login. */
  boolean isOpen() {
    return proof == ClientProof.NONE;
  }

  /** Whether clients have to use TLS. */
  boolean encrypts() {
    return keys != null;
  }

  /** Whether clients have to send a password. */
  boolean needsPassword() {
    return users != null && users.authenticates();
  }

  /**
   * The response to a client that has not logged in.
   *
   * @param tried whether it has sent a password
   */
  String question(boolean tried) {
    if (tokens != null) {
      return tried ? "invalid username, password or token" : "log in with a password or a token";
    }
    return switch (proof) {
      case TICKET_OR_TOKEN ->
          "login is unavailable because no listener accepts passwords: add SCRAM-SHA-512"
              + " to sasl.enabled.mechanisms, and create a user with: ritsem users add NAME";
      case CERTIFICATE -> "a trusted client certificate is required";
      case NONE, PASSWORD ->
          tried ? "invalid username or password" : "log in with a username and password";
    };
  }

  /**
   * The user for whom this header was right before. Unauthenticated clients cannot have such a one
   * checked. It may be wrong by now, so this permits nothing.
   */
  Optional<KafkaPrincipal> remembered(
      String authorization, @Nullable SSLSession session, InetAddress client) {
    return credentials(authorization)
        .map(sent -> checked.get(Attempt.of(sent, session, client)))
        .map(Checked::principal);
  }

  SSLEngine newEngine(InetSocketAddress client) {
    if (keys == null) {
      throw new IllegalStateException("no listener has a TLS key");
    }
    return keys.newEngine(client.getAddress(), client.getPort());
  }

  /**
   * The principal of a client; empty if it must send another password. May block.
   *
   * @param authorization the header, or null
   * @param session of the connection; null without TLS
   */
  Optional<KafkaPrincipal> principal(
      @Nullable String authorization, @Nullable SSLSession session, InetAddress client) {
    if (users == null) {
      // A certificate that the listener would ask for, but does not demand, still counts.
      return Optional.of(
          keys == null || session == null
              ? KafkaPrincipal.ANONYMOUS
              : keys.principal(session, client));
    }
    if (isOpen()) {
      return Optional.of(users.principal(client));
    }
    if (!users.authenticates()) {
      return Optional.ofNullable(session).map(tls -> users.principal(tls, client));
    }
    Credentials sent = credentials(authorization).orElse(null);
    if (sent == null) {
      return Optional.empty();
    }
    Attempt key = Attempt.of(sent, session, client);
    Checked known = checked.get(key);
    if (known != null && clock.nanoTime() - known.sinceNanos() < REMEMBERED_NANOS) {
      return Optional.of(known.principal());
    }
    Optional<KafkaPrincipal> principal =
        switch (sent) {
          case Password(String user, String password) ->
              PasswordLogin.check(
                  users, user, password, client, users.encrypts() ? session : null, clock);
          case Token(String token) ->
              Optional.ofNullable(tokens)
                  .flatMap(one ->
                      TokenLogin.check(one, token, client, one.encrypts() ? session : null, clock));
        };
    principal.ifPresentOrElse(user -> remember(key, user), () -> release(checked.remove(key)));
    return principal;
  }

  private void remember(Attempt key, KafkaPrincipal user) {
    SharedBudget<String>.Claim place = places.claim(user.toString(), 0, () -> forgetIfLost(key));
    release(checked.put(key, new Checked(user, clock.nanoTime(), place)));
    // Only now, so that the entry exists when its place is lost.
    place.resize(1);
  }

  private void forgetIfLost(Attempt key) {
    checked.computeIfPresent(key, (same, login) -> login.place().isLost() ? null : login);
  }

  private static void release(@Nullable Checked login) {
    if (login != null) {
      login.place().release();
    }
  }

  private sealed interface Credentials {
    /** Differs for all credentials. */
    String text();
  }

  private record Password(String user, String password) implements Credentials {
    @Override
    public String text() {
      return user + ":" + password;
    }
  }

  private record Token(String value) implements Credentials {
    @Override
    public String text() {
      return ":" + value;
    }
  }

  private static Optional<Credentials> credentials(@Nullable String authorization) {
    if (authorization != null && authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      return Optional.of(new Token(authorization.substring(BEARER.length()).trim()));
    }
    if (authorization == null || !authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
      return Optional.empty();
    }
    try {
      String base64 = authorization.substring(BASIC.length()).trim();
      String text = new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
      int colon = text.indexOf(':');
      return colon < 1
          ? Optional.empty()
          : Optional.of(new Password(text.substring(0, colon), text.substring(colon + 1)));
    } catch (IllegalArgumentException e) {
      // Not Base64: no password.
      return Optional.empty();
    }
  }

  /** Reads changed key files again. */
  void reloadKeys() {
    if (keys != null) {
      keys.reloadKeys();
    }
  }

  @Override
  public void close() {
    Stream.of(Optional.ofNullable(users), Optional.ofNullable(tokens), Optional.ofNullable(keys))
        .flatMap(Optional::stream)
        .distinct()
        .forEach(ListenerSecurity::close);
  }
}
