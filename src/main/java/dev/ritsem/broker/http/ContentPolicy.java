package dev.ritsem.broker.http;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a page may use: only what its own node serves. */
public final class ContentPolicy {
  private static final String HEADER = "Content-Security-Policy";

  private ContentPolicy() {}

  /**
   * The header of a page.
   *
   * @param others origins that the page may ask whether they respond, for example {@code
   *     http://node-2:8080}
   */
  public static Map<String, String> header(List<String> others) {
    String connections =
        Stream.concat(Stream.of("'self'"), others.stream()).collect(Collectors.joining(" "));
    return Map.of(
        HEADER,
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
            + " connect-src "
            + connections
            + "; manifest-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'");
  }
}
