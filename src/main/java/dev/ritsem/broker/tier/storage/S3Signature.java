package dev.ritsem.broker.tier.storage;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.Sha256;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signature Version 4 for S3. The signature covers the hash of the body, so the server finds bytes
 * that have changed on their way.
 */
final class S3Signature {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private static final int DATE_CHARS = "yyyyMMdd".length();
  private static final String ALGORITHM = "AWS4-HMAC-SHA256";
  private static final String HMAC = "HmacSHA256";

  private final String region;

  S3Signature(String region) {
    this.region = region;
  }

  /**
   * The headers of a signed request: the given ones, and those of the signature.
   *
   * @param uri with an encoded path and encoded parameters
   * @param bodySha256 in hexadecimal digits
   */
  Map<String, String> sign(
      S3Credentials.Keys keys,
      String method,
      URI uri,
      Map<String, String> headers,
      String bodySha256,
      Instant now) {
    String time = TIME.format(now);
    Map<String, String> signed = new TreeMap<>();
    headers.forEach((name, value) -> signed.put(LetterCase.lower(name), value.trim()));
    signed.put("host", host(uri));
    signed.put("x-amz-content-sha256", bodySha256);
    signed.put("x-amz-date", time);
    if (!keys.sessionToken().isEmpty()) {
      signed.put("x-amz-security-token", keys.sessionToken());
    }
    String names = String.join(";", signed.keySet());
    String request =
        String.join(
            "\n",
            method,
            uri.getRawPath(),
            parameters(uri),
            signed.entrySet().stream()
                .map(header -> header.getKey() + ":" + header.getValue() + "\n")
                .collect(Collectors.joining()),
            names,
            bodySha256);
    String date = time.substring(0, DATE_CHARS);
    String scope = "%s/%s/s3/aws4_request".formatted(date, region);
    String text = String.join("\n", ALGORITHM, time, scope, hex(sha256(request)));
    byte[] key = ("AWS4" + keys.secret()).getBytes(StandardCharsets.UTF_8);
    for (String part : scope.split("/", -1)) {
      key = hmac(key, part);
    }
    // The HTTP client sets this one itself.
    signed.remove("host");
    signed.put(
        "authorization",
        "%s Credential=%s/%s,SignedHeaders=%s,Signature=%s"
            .formatted(ALGORITHM, keys.id(), scope, names, hex(hmac(key, text))));
    return signed;
  }

  /** As in the Host header, which names a port only if it is not the usual one. */
  private static String host(URI uri) {
    int usual = uri.getScheme().equals("https") ? 443 : 80;
    return uri.getPort() < 0 || uri.getPort() == usual
        ? uri.getHost()
        : uri.getHost() + ":" + uri.getPort();
  }

  private static String parameters(URI uri) {
    String query = uri.getRawQuery();
    return query == null
        ? ""
        : Arrays.stream(query.split("&", -1))
            .map(parameter -> parameter.contains("=") ? parameter : parameter + "=")
            .sorted()
            .collect(Collectors.joining("&"));
  }

  private static byte[] sha256(String text) {
    return Sha256.of(text);
  }

  static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  private static byte[] hmac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(key, HMAC));
      return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(HMAC + " is not available", e);
    }
  }
}
