package dev.ritsem.wire.registryclient;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue.Section;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.SslConfigs;

/** The settings of a schema registry, under the names that its clients have. */
public final class SchemaSettings {
  /** Clients may leave it out, except in front of {@code url}. */
  static final String PREFIX = "schema.registry.";

  static final String URL = "url";

  /** The setting that must be given. */
  public static final String URL_NAME = PREFIX + URL;

  static final String USER_INFO = "basic.auth.user.info";
  static final String TOKEN = "bearer.auth.token";

  private static final List<Setting<?>> ALL =
      Stream.concat(
              Stream.of(
                  Setting.ofList(URL_NAME)
                      // DescribeConfigs and the console show this setting.
                      .rule(
                          "URLs without credentials, which belong in " + PREFIX + USER_INFO,
                          urls -> urls.stream().noneMatch(url -> url.contains("@")))
                      .documentation(
                          "URLs of an external schema registry from which the console fetches key"
                              + " and value schemas. Default: the built-in registry.")
                      .build(),
                  Setting.ofPassword(PREFIX + USER_INFO)
                      .documentation("The user and password for the registry: user:password.")
                      .build(),
                  Setting.ofPassword(PREFIX + TOKEN)
                      .documentation("A token for the registry, instead of a password.")
                      .build()),
              Stream.of(
                      tls(SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG, false),
                      tls(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, false),
                      tls(SslConfigs.SSL_TRUSTSTORE_PASSWORD_CONFIG, true),
                      tls(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG, true),
                      tls(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG, false),
                      tls(SslConfigs.SSL_KEYSTORE_TYPE_CONFIG, false),
                      tls(SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG, true),
                      tls(SslConfigs.SSL_KEYSTORE_KEY_CONFIG, true),
                      tls(SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG, true),
                      tls(SslConfigs.SSL_KEY_PASSWORD_CONFIG, true))
                  .map(setting -> (Setting<?>) setting))
          .toList();

  private SchemaSettings() {}

  private static Setting<String> tls(String name, boolean secret) {
    return (secret ? Setting.ofPassword(PREFIX + name) : Setting.ofString(PREFIX + name))
        .documentation("Like %s, for connections to the registry.".formatted(name))
        .build();
  }

  /** The settings of a node. */
  public static Section section() {
    return new Section("Schema registry", "", ALL);
  }

  /** Whether a property is one of the registry's. Clients write some of them without the prefix. */
  public static boolean contains(String name) {
    return name.startsWith(PREFIX)
        || name.startsWith("basic.auth.")
        || name.startsWith("bearer.auth.");
  }

  /** The values that were given, by name. */
  public static Map<String, String> given(Settings settings) {
    Map<String, String> given = new HashMap<>();
    settings
        .originals()
        .forEach((name, text) -> {
          if (name.startsWith(PREFIX)) {
            given.put(name, text);
          }
        });
    return given;
  }
}
