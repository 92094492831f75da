package dev.ritsem.broker.server;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.config.SettingsException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One listener: where it binds, and the address that clients get for it.
 *
 * @param name in upper case; unique
 * @param securityProtocol of its connections
 * @param host the interface to bind; empty for every one
 * @param port 0 for one of the system's choice
 * @param advertised the address that clients get, or null for the one by which each has connected
 */
public record Listener(
    String name, String securityProtocol, String host, int port, @Nullable HostPort advertised) {
  private static final Pattern FORM =
      Pattern.compile("([A-Za-z0-9_.-]+)://(?:\\[([0-9A-Fa-f:.%a-z]+)]|([^\\[\\]:/]*)):(\\d{1,5})");
  private static final Set<String> PROTOCOLS =
      Set.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");
  private static final String PLAINTEXT = "PLAINTEXT";
  private static final int PORT_MAX = 65_535;

  /** A host, without brackets, and a port. After the bind, port 0 is replaced by the bound port. */
  public record HostPort(String host, int port) {}

  private record Named(String name, HostPort address) {}

  Listener withPort(int boundPort) {
    return new Listener(name, securityProtocol, host, boundPort, advertised);
  }

  static boolean areWellFormed(List<String> texts) {
    return !texts.isEmpty() && texts.stream().allMatch(text -> read(text) != null);
  }

  static boolean areAdvertisable(List<String> texts) {
    return texts.stream().map(Listener::read).allMatch(Listener::isAdvertisable);
  }

  private static boolean isAdvertisable(@Nullable Named named) {
    return named != null && !isWildcard(named.address().host());
  }

  static boolean isProtocolMap(List<String> texts) {
    return texts.stream()
        .map(text -> text.split(":", -1))
        .allMatch(parts -> parts.length == 2 && PROTOCOLS.contains(upper(parts[1])));
  }

  private static boolean isWildcard(String host) {
    return host.isEmpty() || host.equals("0.0.0.0") || host.equals("::");
  }

  /**
   * The listeners of the settings, including those for controllers.
   *
   * @param controllerNames as {@code controller.listener.names}; their default protocol is
   *     PLAINTEXT
   * @throws SettingsException for a duplicate name or port, or a name without a known protocol
   */
  static List<Listener> parse(
      List<String> listeners,
      List<String> advertised,
      List<String> protocolMap,
      List<String> controllerNames) {
    Map<String, String> protocols = protocols(protocolMap, controllerNames);
    Map<String, HostPort> advertisedAddresses = new LinkedHashMap<>();
    for (String text : advertised) {
      Named named = require("advertised.listeners", text);
      if (advertisedAddresses.put(named.name(), named.address()) != null) {
        throw new SettingsException(
            "Listener %s appears twice in advertised.listeners".formatted(named.name()));
      }
    }
    List<Listener> result = new ArrayList<>();
    for (String text : listeners) {
      result.add(listener(require("listeners", text), protocols, advertisedAddresses));
    }
    checkDistinct(result);
    for (String name : advertisedAddresses.keySet()) {
      if (result.stream().noneMatch(listener -> listener.name().equals(name))) {
        throw new SettingsException(
            "advertised.listeners contains %s, which is not defined in listeners".formatted(name));
      }
    }
    return List.copyOf(result);
  }

  /** The protocol of each listener name in upper case, also of those that this node has not. */
  static Map<String, String> protocols(List<String> protocolMap, List<String> controllerNames) {
    Map<String, String> protocols = new HashMap<>();
    controllerNames.forEach(name -> protocols.put(upper(name), PLAINTEXT));
    protocolMap.stream()
        .map(text -> text.split(":", -1))
        .forEach(parts -> protocols.put(upper(parts[0]), upper(parts[1])));
    return protocols;
  }

  boolean isNamedIn(List<String> names) {
    return names.stream().anyMatch(name::equalsIgnoreCase);
  }

  /** Whether clients need neither TLS nor SASL. */
  public boolean isPlaintext() {
    return securityProtocol.equals(PLAINTEXT);
  }

  /** Whether connections use TLS. */
  public boolean encrypts() {
    return securityProtocol.endsWith("SSL");
  }

  /** Whether connections use SASL. */
  public boolean authenticates() {
    return securityProtocol.startsWith("SASL");
  }

  /** Whether connections are taken at every address of the machine. */
  public boolean everywhere() {
    return isWildcard(host);
  }

  /**
   * The host for clients if {@code advertised.listeners} has none; empty for the address to which
   * each has connected. The default listener does not advertise {@code localhost}: many clients
   * resolve it to the IPv6 address, on which the node does not listen.
   */
  String defaultAdvertisedHost() {
    return everywhere() || (name.equals(PLAINTEXT) && host.equals("localhost")) ? "" : host;
  }

  private static Listener listener(
      Named named, Map<String, String> protocols, Map<String, HostPort> advertisedAddresses) {
    String protocol = protocols.get(named.name());
    if (protocol == null) {
      throw new SettingsException(
          "Listener %s has no protocol in listener.security.protocol.map".formatted(named.name()));
    }
    return new Listener(
        named.name(),
        protocol,
        named.address().host(),
        named.address().port(),
        advertisedAddresses.get(named.name()));
  }

  private static void checkDistinct(List<Listener> listeners) {
    for (int i = 0; i < listeners.size(); i++) {
      for (int j = 0; j < i; j++) {
        Listener one = listeners.get(i);
        Listener other = listeners.get(j);
        if (one.name().equals(other.name())) {
          throw new SettingsException(
              "Listener %s appears twice in listeners".formatted(one.name()));
        }
        if (one.port() != 0 && one.port() == other.port() && one.host().equals(other.host())) {
          throw new SettingsException(
              "Listeners %s and %s have the same address".formatted(one.name(), other.name()));
        }
      }
    }
  }

  private static Named require(String setting, String text) {
    Named named = read(text);
    if (named == null) {
      throw new SettingsException(
          "Invalid value '%s' in %s: must be name://host:port".formatted(text, setting));
    }
    return named;
  }

  private static @Nullable Named read(String text) {
    Matcher matcher = FORM.matcher(text.trim());
    if (!matcher.matches()) {
      return null;
    }
    int port = Integer.parseInt(matcher.group(4));
    if (port > PORT_MAX) {
      return null;
    }
    String ipv6 = matcher.group(2);
    return new Named(
        upper(matcher.group(1)), new HostPort(ipv6 != null ? ipv6 : matcher.group(3), port));
  }

  private static String upper(String text) {
    return LetterCase.upper(text.trim());
  }
}
