package dev.ritsem.broker.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.CookieHeaderNames.SameSite;
import io.netty.handler.codec.http.cookie.DefaultCookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import io.netty.handler.codec.http.cookie.ServerCookieEncoder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The cookie with a session of the console. Browsers send cookies to all ports of a host, so its
 * name has the port: several nodes of one machine do not overwrite each other's.
 */
final class SessionCookie {
  private static final Pattern PORT = Pattern.compile(":(\\d{1,5})$");

  private SessionCookie() {}

  /** Its value in a request, or null. */
  static @Nullable String of(HttpRequest request) {
    String header = request.headers().get(HttpHeaderNames.COOKIE);
    if (header == null) {
      return null;
    }
    String name = name(request);
    return ServerCookieDecoder.STRICT.decode(header).stream()
        .filter(cookie -> cookie.name().equals(name))
        .map(Cookie::value)
        .findFirst()
        .orElse(null);
  }

  /** The header that stores a session in the browser. It lasts until the browser ends. */
  static String set(HttpRequest request, String value, boolean encrypted) {
    return encode(request, value, encrypted, Cookie.UNDEFINED_MAX_AGE);
  }

  /** The header that removes it. */
  static String remove(HttpRequest request, boolean encrypted) {
    return encode(request, "", encrypted, 0);
  }

  private static String encode(HttpRequest request, String value, boolean encrypted, long maxAge) {
    DefaultCookie cookie = new DefaultCookie(name(request), value);
    cookie.setPath("/");
    cookie.setHttpOnly(true);
    cookie.setSameSite(SameSite.Strict);
    cookie.setSecure(encrypted);
    cookie.setMaxAge(maxAge);
    return ServerCookieEncoder.STRICT.encode(cookie);
  }

  private static String name(HttpRequest request) {
    Matcher port = PORT.matcher(request.headers().get(HttpHeaderNames.HOST, ""));
    return port.find() ? "ritsem-" + port.group(1) : "ritsem";
  }
}
