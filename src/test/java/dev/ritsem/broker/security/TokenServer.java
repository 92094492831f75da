package dev.ritsem.broker.security;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jose4j.lang.JoseException;

/**
 * The identity provider of a {@link TokenIssuer} on a port of its own: its keys at {@code /keys},
 * and tokens of the user {@code broker} at {@code /token}.
 */
final class TokenServer implements AutoCloseable {
  private final TokenIssuer issuer;
  private final HttpServer server;
  private final String protocol;
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private volatile boolean isFailing;

  private TokenServer(TokenIssuer issuer, HttpServer server, String protocol) {
    this.issuer = issuer;
    this.server = server;
    this.protocol = protocol;
    server.createContext("/", this::answer);
    server.start();
  }

  static TokenServer http(TokenIssuer issuer) throws IOException {
    return new TokenServer(issuer, HttpServer.create(address(), 0), "http");
  }

  static TokenServer https(TokenIssuer issuer, TestCertificate certificate) throws Exception {
    HttpsServer server = HttpsServer.create(address(), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(certificate.shown()));
    return new TokenServer(issuer, server, "https");
  }

  private static InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }

  String url(String path) {
    return "%s://127.0.0.1:%d%s".formatted(protocol, server.getAddress().getPort(), path);
  }

  /** Whether it responds with an empty body from now on. */
  void setFailing(boolean failing) {
    isFailing = failing;
  }

  /** The paths that were requested. */
  List<String> requests() {
    return requests;
  }

  private void answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    requests.add(path);
    try (exchange) {
      if (isFailing) {
        // Not an error status, which the HTTP client would retry with pauses of its own.
        exchange.sendResponseHeaders(200, -1);
        return;
      }
      String body =
          path.equals("/keys")
              ? issuer.keys()
              : "{\"access_token\":\"%s\",\"token_type\":\"Bearer\",\"expires_in\":600}"
                  .formatted(issuer.sign(TokenIssuer.claims("broker")));
      byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().add("Content-Type", "application/json");
      exchange.sendResponseHeaders(200, bytes.length);
      exchange.getResponseBody().write(bytes);
    } catch (JoseException e) {
      throw new IOException(e);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
