package dev.ritsem.broker.tier.storage;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.tier.config.TierSettings;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A bucket, and the part of it below a prefix.
 *
 * @param uri where the bucket is, ending in a slash
 * @param prefix of all names, ending in a slash, or empty
 */
record S3Bucket(String name, String region, URI uri, String prefix) {
  private static final Pattern ADDRESS =
      Pattern.compile(
          Pattern.quote(TierSettings.S3_SCHEME) + "([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])(?:/(.*))?");

  /**
   * The bucket of {@code ritsem.tier}.
   *
   * @throws SettingsException if the address names none
   */
  static S3Bucket of(Settings settings, Map<String, String> environment) {
    return at(TierSettings.TIER.name(), settings.get(TierSettings.TIER), settings, environment);
  }

  /**
   * The bucket of an address.
   *
   * @param origin where the user has given it
   */
  static S3Bucket at(
      String origin, String location, Settings settings, Map<String, String> environment) {
    Matcher address = ADDRESS.matcher(location);
    if (!address.matches()) {
      throw new SettingsException(
          "%s is '%s', but must have the form s3://BUCKET/PREFIX; bucket names consist of 3 to 63 lowercase letters, digits, dots and hyphens"
              .formatted(origin, location));
    }
    String bucket = address.group(1);
    String region =
        settings
            .optional(S3Settings.REGION)
            .or(() -> Optional.ofNullable(environment.get("AWS_REGION")))
            .or(() -> Optional.ofNullable(environment.get("AWS_DEFAULT_REGION")))
            .orElse("us-east-1");
    Optional<String> endpoint = settings.optional(S3Settings.ENDPOINT);
    URI server =
        URI.create(
            endpoint.orElse("https://s3.%s.amazonaws.com".formatted(region)).replaceAll("/+$", ""));
    if (server.getHost() == null) {
      throw new SettingsException(
          "%s has no host: %s".formatted(S3Settings.ENDPOINT, endpoint.orElse("")));
    }
    // The certificates of AWS are not valid for a further dot.
    boolean inPath =
        settings
            .optional(S3Settings.PATH_STYLE)
            .orElse(endpoint.isPresent() || bucket.contains("."));
    String prefix =
        Stream.of(Optional.ofNullable(address.group(2)).orElse("").split("/+", -1))
            .filter(part -> !part.isEmpty())
            .map(part -> part + "/")
            .collect(Collectors.joining());
    return new S3Bucket(
        bucket,
        region,
        URI.create(
            inPath
                ? "%s/%s/".formatted(server, bucket)
                : "%s://%s.%s/".formatted(server.getScheme(), bucket, server.getRawAuthority())),
        prefix);
  }

  /** The whole name of an object. */
  String key(String object) {
    return prefix + object;
  }

  URI object(String object) {
    return URI.create(
        uri
            + Arrays.stream(key(object).split("/", -1))
                .map(S3Bucket::encode)
                .collect(Collectors.joining("/")));
  }

  /** The same with parameters, which are encoded. */
  URI object(String object, String parameters) {
    return URI.create(object(object) + "?" + parameters);
  }

  /** The whole bucket with parameters, which are encoded. */
  URI all(String parameters) {
    return URI.create(uri + "?" + parameters);
  }

  /** As in a path or parameter that is signed. */
  static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8)
        .replace("+", "%20")
        .replace("*", "%2A")
        .replace("%7E", "~");
  }
}
