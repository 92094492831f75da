package dev.ritsem.service.rest;

import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** URLs in responses: they begin as the client has reached this node, perhaps through a proxy. */
record PublicUrl(String text) {
  /** A response repeats it many times. DNS allows 253 characters. */
  private static final int START_LENGTH_MAX = 300;

  /**
   * Where the API begins.
   *
   * @param prefix of its paths
   */
  static PublicUrl of(HttpCall call, String prefix) {
    boolean encrypted = call.access().request().securityProtocol() == SecurityProtocol.SASL_SSL;
    String start =
        "%s://%s%s"
            .formatted(
                call.header("X-Forwarded-Proto").orElse(encrypted ? "https" : "http"),
                call.header("X-Forwarded-Host").or(() -> call.header("Host")).orElse("localhost"),
                prefix);
    if (start.length() > START_LENGTH_MAX) {
      throw HttpException.badRequest("the header Host or X-Forwarded-Host is too long");
    }
    return new PublicUrl(start);
  }

  /** The same with more parts, which may have any characters. */
  PublicUrl with(String... parts) {
    StringBuilder longer = new StringBuilder(text);
    for (String part : parts) {
      longer
          .append('/')
          .append(URLEncoder.encode(part, StandardCharsets.UTF_8).replace("+", "%20"));
    }
    return new PublicUrl(longer.toString());
  }
}
