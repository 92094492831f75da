package dev.ritsem.broker.http;

import dev.ritsem.base.LetterCase;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Protects users whose browser also shows foreign web sites. A foreign page must neither read from
 * this node nor change anything: not directly, and not after its own name was resolved to the
 * address of this node (DNS rebinding).
 *
 * @param names host names of this node, in lower case
 * @param origins other sites whose pages may call this node
 * @param open whether clients need neither a login nor TLS. Otherwise every host name is right: a
 *     browser sends passwords and cookies only to the site that they are for, and a foreign name is
 *     not in the certificate
 */
record SiteCheck(Set<String> names, Set<String> origins, boolean open) {
  /** Names that no foreign site can have in the public DNS. */
  private static final List<String> PRIVATE_SUFFIXES =
      List.of(".localhost", ".internal", ".svc", ".cluster.local", ".home.arpa", ".test");

  private static final String FETCH_SITE = "Sec-Fetch-Site";
  private static final String REQUESTED_WITH = "X-Requested-With";
  private static final String FOREIGN =
      "cross-origin requests are rejected unless the origin is listed in"
          + " ritsem.http.allowed.origins";

  /**
   * Refuses foreign host names and origins.
   *
   * @throws HttpException 403
   */
  void checkSite(HttpHeaders headers) {
    String host = headers.get(HttpHeaderNames.HOST, "");
    String origin = headers.get(HttpHeaderNames.ORIGIN);
    if (host.isBlank()) {
      throw refusal("the Host header is missing");
    }
    if (open && !isOwn(nameOf(host), isBrowser(headers))) {
      throw refusal(
          "unknown host name %s; use this node's IP address or the host name of one of its listeners"
              .formatted(nameOf(host)));
    }
    if (origin != null && !allows(origin) && !host.equalsIgnoreCase(authority(origin))) {
      throw refusal(FOREIGN);
    }
  }

  /**
   * Refuses what a foreign page causes without naming its origin: links, frames, images and forms.
   *
   * @param isLinkable whether the path is a page without data, to which other sites may link
   * @throws HttpException 403
   */
  void checkFetch(HttpHeaders headers, boolean isLinkable) {
    // Another port of this host is the same site, but may be anyone's.
    String site = headers.get(FETCH_SITE, "");
    boolean foreign = site.equals("cross-site") || site.equals("same-site");
    boolean isLink = isLinkable && "navigate".equals(headers.get("Sec-Fetch-Mode"));
    if (foreign && !isLink && !allows(headers.get(HttpHeaderNames.ORIGIN))) {
      throw refusal(FOREIGN);
    }
  }

  /**
   * For a GET that changes something. Browsers say where a request comes from only over HTTPS and
   * on loopback; elsewhere a page proves itself with a header that links and images cannot have.
   *
   * @throws HttpException 403
   */
  static void checkDeliberate(HttpHeaders headers) {
    if (isBrowser(headers)
        && Stream.of(FETCH_SITE, REQUESTED_WITH, "Origin").noneMatch(headers::contains)) {
      throw refusal(
          "possible cross-site request; add the %s header with any value"
              .formatted(REQUESTED_WITH));
    }
  }

  /**
   * Whether the pages of another site may call this node.
   *
   * @param origin the header Origin
   */
  boolean allows(@Nullable String origin) {
    return origin != null && origins.contains(origin);
  }

  private static HttpException refusal(String reason) {
    return new HttpException(HttpException.FORBIDDEN, reason);
  }

  private static boolean isBrowser(HttpHeaders headers) {
    return headers.contains(FETCH_SITE)
        || headers.get(HttpHeaderNames.USER_AGENT, "").startsWith("Mozilla/");
  }

  /**
   * Containers use names without a dot, but any machine of a local network can claim those, and
   * names in .local, from a browser.
   */
  private boolean isOwn(String name, boolean fromBrowser) {
    boolean isOfLocalNetwork =
        (!name.contains(".") && !name.contains(":")) || name.endsWith(".local");
    return (isOfLocalNetwork && !fromBrowser)
        || name.equals("localhost")
        || NetUtil.isValidIpV4Address(name)
        || NetUtil.isValidIpV6Address(name)
        || names.contains(name)
        || PRIVATE_SUFFIXES.stream().anyMatch(name::endsWith);
  }

  /** The name in {@code name:port} or {@code [address]:port}. */
  private static String nameOf(String host) {
    String name =
        host.startsWith("[") && host.contains("]")
            ? host.substring(1, host.indexOf(']'))
            : host.contains(":") ? host.substring(0, host.indexOf(':')) : host;
    return LetterCase.lower(name);
  }

  private static @Nullable String authority(String origin) {
    try {
      return new URI(origin).getRawAuthority();
    } catch (URISyntaxException e) {
      // No site has such an origin.
      return null;
    }
  }
}
