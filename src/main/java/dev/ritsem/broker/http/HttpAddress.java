package dev.ritsem.broker.http;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue.Section;
import dev.ritsem.broker.server.SocketServerSettings;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where the HTTP server listens.
 *
 * @param host empty for all interfaces
 * @param port 0 for any free port
 */
public record HttpAddress(String host, int port) {
  private static final Pattern FORM =
      Pattern.compile("(?:\\[([0-9A-Fa-f:.%a-z]+)]|([^\\[\\]:/]*)):(\\d{1,5})");
  private static final int PORT_MAX = 65_535;

  static final Setting<String> ADDRESS =
      Setting.ofString("ritsem.http.address", "localhost:8080")
          .rule("host:port or empty", text -> text.isEmpty() || read(text).isPresent())
          .documentation(
              "The host:port of the HTTP server for the console, metrics and health checks. An"
                  + " empty host binds to all interfaces. If the port is in use, the node uses"
                  + " the next free port and logs it. An empty value disables HTTP, which is the"
                  + " default for nodes whose listeners use port 0. Authentication is required if"
                  + " any client listener requires it.")
          .build();

  /** The settings of the HTTP server. */
  public static Section section() {
    return new Section(
        "HTTP",
        "",
        List.of(
            ADDRESS,
            HttpSites.ORIGINS,
            SingleSignOn.CLIENT_ID,
            SingleSignOn.AUTHORIZATION_URL,
            SingleSignOn.TOKEN_URL,
            SingleSignOn.SCOPE,
            SingleSignOn.LISTENER));
  }

  /** The address in force; empty if the node serves no HTTP. */
  public static Optional<HttpAddress> of(Settings settings) {
    boolean passing =
        SocketServerSettings.of(settings).listeners().stream()
            .allMatch(listener -> listener.port() == 0);
    return passing && !settings.isGiven(ADDRESS) ? Optional.empty() : read(settings.get(ADDRESS));
  }

  private static Optional<HttpAddress> read(String text) {
    Matcher matcher = FORM.matcher(text);
    if (!matcher.matches() || Integer.parseInt(matcher.group(3)) > PORT_MAX) {
      return Optional.empty();
    }
    String ipv6 = matcher.group(1);
    return Optional.of(
        new HttpAddress(
            ipv6 == null ? matcher.group(2) : ipv6, Integer.parseInt(matcher.group(3))));
  }
}
