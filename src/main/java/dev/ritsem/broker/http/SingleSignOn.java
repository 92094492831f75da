package dev.ritsem.broker.http;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import java.net.URI;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How the console gets a token from the identity provider: as a public client of the authorization
 * code flow with PKCE (RFC 7636). The browser does that, so the node has no secret.
 */
public record SingleSignOn(
    String clientId, String authorizationUrl, String tokenUrl, String scope) {
  /** The origin becomes a part of a header. Tokens may travel without TLS only on one machine. */
  private static final Pattern URL =
      Pattern.compile(
          "(https://[A-Za-z0-9.-]+|http://(localhost|127\\.0\\.0\\.1))(:\\d{1,5})?/[\\w.~/?&=:@+-]*");

  static final Setting<String> CLIENT_ID =
      Setting.ofString("ritsem.http.oauth.client.id", "")
          .documentation(
              "The console's client ID at the identity provider. It enables single sign-on, and lets HTTP clients send the tokens that the OAUTHBEARER listener accepts.")
          .build();
  static final Setting<String> AUTHORIZATION_URL =
      url(
          "ritsem.http.oauth.authorization.endpoint.url",
          "The identity provider's login page, for single sign-on.");
  static final Setting<String> TOKEN_URL =
      url(
          "ritsem.http.oauth.token.endpoint.url",
          "Where browsers get their token after a single sign-on.");
  static final Setting<String> SCOPE =
      Setting.ofString("ritsem.http.oauth.scope", "openid")
          .documentation("The scopes that the console requests, separated by spaces.")
          .build();

  static final Setting<String> LISTENER =
      Setting.ofString("ritsem.http.oauth.listener.name", "")
          .documentation(
              "The listener whose OAUTHBEARER settings check the tokens of HTTP clients. Required for single sign-on if several listeners have that mechanism.")
          .build();

  private static Setting<String> url(String name, String documentation) {
    return Setting.ofString(name, "")
        .rule("an https URL with a path", url -> url.isEmpty() || URL.matcher(url).matches())
        .documentation(documentation)
        .build();
  }

  /**
   * Empty if it is not enabled.
   *
   * @throws SettingsException if an address is missing
   */
  public static Optional<SingleSignOn> of(Settings settings) {
    if (settings.get(CLIENT_ID).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new SingleSignOn(
            settings.get(CLIENT_ID),
            required(settings, AUTHORIZATION_URL),
            required(settings, TOKEN_URL),
            settings.get(SCOPE)));
  }

  private static String required(Settings settings, Setting<String> url) {
    if (settings.get(url).isEmpty()) {
      throw new SettingsException("%s is required with %s".formatted(url.name(), CLIENT_ID.name()));
    }
    return settings.get(url);
  }

  /** To which the browser has to connect. */
  public String tokenOrigin() {
    URI url = URI.create(tokenUrl);
    return url.getScheme() + "://" + url.getRawAuthority();
  }
}
