package dev.ritsem.tool.connect;

import dev.ritsem.client.internal.connect.WorkerCredentials;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * What clients of Connect need to reach a cluster.
 *
 * @param servers {@code host:port} of brokers, with commas
 * @param security the settings for encryption and login
 */
public record ClientLogin(String servers, Map<String, String> security) {
  private static final String SERVERS = "bootstrap.servers";
  private static final String JAAS = "sasl.jaas.config";
  private static final List<String> SECURITY = List.of("security.", "sasl.", "ssl.");
  private static final List<String> SASL_CREDENTIALS =
      List.of(JAAS, "sasl.oauthbearer.client.credentials.", "sasl.oauthbearer.assertion.");
  private static final Set<String> TLS_CREDENTIALS =
      Set.of(
          "ssl.keystore.location",
          "ssl.keystore.password",
          "ssl.keystore.key",
          "ssl.keystore.certificate.chain",
          "ssl.key.password");

  public ClientLogin {
    security = Map.copyOf(security);
  }

  /** The login of any client, from its properties. */
  public static ClientLogin of(Map<String, String> client) {
    Map<String, String> security = new LinkedHashMap<>(client);
    security.keySet().removeIf(name -> SECURITY.stream().noneMatch(name::startsWith));
    return new ClientLogin(client.getOrDefault(SERVERS, ""), security);
  }

  /** Whether it proves who the client is. */
  public boolean hasCredentials() {
    return security.keySet().stream()
        .anyMatch(name -> name.equals(JAAS) || name.startsWith("ssl.keystore."));
  }

  /**
   * The login of a worker that has settings of its own. If they name a user, the credentials of
   * this login are dropped. A keystore names none under SASL, where it only serves the TLS
   * handshake.
   *
   * @param otherwise the login to use if they name no user
   */
  public ClientLogin overriddenBy(Map<String, String> own, Supplier<ClientLogin> otherwise) {
    if (!of(own).hasCredentials()) {
      return otherwise.get();
    }
    boolean namesUser =
        with(own).usesSasl()
            ? own.containsKey(JAAS)
            : own.containsKey("ssl.keystore.location") || own.containsKey("ssl.keystore.key");
    return (namesUser ? withoutCredentials() : otherwise.get()).with(own);
  }

  private ClientLogin with(Map<String, String> overrides) {
    Map<String, String> all = settings(List.of(""));
    all.putAll(overrides);
    return of(all);
  }

  private ClientLogin withoutCredentials() {
    Map<String, String> rest = new LinkedHashMap<>(security);
    rest.keySet().removeIf(name -> SASL_CREDENTIALS.stream().anyMatch(name::startsWith));
    if (!usesSasl()) {
      rest.keySet().removeAll(TLS_CREDENTIALS);
    }
    return new ClientLogin(servers, rest);
  }

  private boolean usesSasl() {
    return security.getOrDefault("security.protocol", "").toUpperCase(Locale.ROOT).contains("SASL");
  }

  /** The SASL mechanism; empty without one. */
  public String mechanism() {
    return security.getOrDefault("sasl.mechanism", "");
  }

  /** The same connection for the workers' user, by SCRAM. */
  public ClientLogin as(WorkerCredentials credentials) {
    Map<String, String> own = new LinkedHashMap<>(security);
    own.put(
        JAAS,
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
            .formatted(WorkerCredentials.USER, credentials.password()));
    return new ClientLogin(servers, own);
  }

  /** The settings of a client, with each of these prefixes. */
  Map<String, String> settings(Collection<String> prefixes) {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String prefix : prefixes) {
      settings.put(prefix + SERVERS, servers);
      security.forEach((name, value) -> settings.put(prefix + name, value));
    }
    return settings;
  }
}
