package dev.ritsem.service.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.ritsem.base.Sha256;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The authorization code flow with PKCE, at a provider whose user is already logged in. */
final class FakeIdentityProvider implements AutoCloseable {
  private static final String CODE = "the-code";

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private volatile Map<String, String> authorization = Map.of();
  private volatile String token = "";

  FakeIdentityProvider() throws IOException {
    server.createContext("/authorize", this::authorize);
    server.createContext("/token", this::redeem);
    server.start();
  }

  /** The settings of a node whose console uses it. The address is another site than localhost. */
  Map<String, String> nodeSettings() {
    String url = "http://127.0.0.1:" + server.getAddress().getPort();
    return Map.of(
        "ritsem.http.oauth.client.id",
        "console",
        "ritsem.http.oauth.authorization.endpoint.url",
        url + "/authorize",
        "ritsem.http.oauth.token.endpoint.url",
        url + "/token");
  }

  void issue(String next) {
    token = next;
  }

  private void authorize(HttpExchange exchange) throws IOException {
    authorization = form(exchange.getRequestURI().getRawQuery());
    exchange
        .getResponseHeaders()
        .add(
            "Location",
            "%s?code=%s&state=%s"
                .formatted(authorization.get("redirect_uri"), CODE, authorization.get("state")));
    exchange.sendResponseHeaders(302, -1);
    exchange.close();
  }

  private void redeem(HttpExchange exchange) throws IOException {
    Map<String, String> sent =
        form(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
    String challenge =
        Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(Sha256.of(sent.getOrDefault("code_verifier", "")));
    boolean isRight =
        CODE.equals(sent.get("code"))
            && challenge.equals(authorization.get("code_challenge"))
            && Stream.of("client_id", "redirect_uri")
                .allMatch(name -> Objects.equals(sent.get(name), authorization.get(name)));
    byte[] body =
        (isRight ? "{\"access_token\":\"" + token + "\"}" : "{\"error\":\"invalid_grant\"}")
            .getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().add("Access-Control-Allow-Origin", "*");
    exchange.sendResponseHeaders(isRight ? 200 : 400, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private static Map<String, String> form(String text) {
    return Stream.of(text.split("&", -1))
        .map(pair -> pair.split("=", 2))
        .collect(
            Collectors.toMap(
                pair -> pair[0], pair -> URLDecoder.decode(pair[1], StandardCharsets.UTF_8)));
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
