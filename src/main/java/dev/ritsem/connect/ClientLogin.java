package dev.ritsem.connect;

import dev.ritsem.connectclient.WorkerCredentials;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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

  public ClientLogin {
    security = Map.copyOf(security);
  }

  /** Those of any client, by its properties. */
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
