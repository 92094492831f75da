package dev.ritsem.node.internal.feature;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.broker.link.LinkSettings;
import dev.ritsem.broker.link.LinkSources;
import dev.ritsem.broker.link.LinkSources.Connections;
import dev.ritsem.client.internal.admin.AdminConnection;
import dev.ritsem.wire.calls.LinkDefinition;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;

/**
 * Reaches the sources of links over TCP, like any client. Each set of connections has a thread of
 * its own.
 */
final class ConnectedSources implements LinkSources {
  /**
   * A profile can override these. A source that hangs must not make the operator's commands time
   * out.
   */
  private static final Map<String, String> DEFAULTS =
      Map.of("request.timeout.ms", "10000", "receive.buffer.bytes", "-1");

  private final String profiles;
  private final Set<AdminConnection> open = ConcurrentHashMap.newKeySet();

  ConnectedSources(Settings settings) {
    this.profiles = settings.get(LinkSettings.PROFILES_DIR);
  }

  @Override
  public Connections open(LinkDefinition link) {
    Map<String, String> properties = new HashMap<>(DEFAULTS);
    properties.put("client.id", "ritsem-link-" + link.name());
    properties.putAll(
        link.profile().isEmpty()
            ? Map.of("bootstrap.servers", link.bootstrapServers())
            : read(link.profile()));
    AdminConnection connection = connect(properties, link.profile());
    open.add(connection);
    return new Connections(connection.cluster(), () -> close(connection));
  }

  /** The message of an invalid setting can quote a part of a password. */
  @SuppressWarnings("UnusedException")
  private static AdminConnection connect(Map<String, String> properties, String profile) {
    try {
      return AdminConnection.open(properties);
    } catch (IllegalArgumentException | KafkaException e) {
      throw new IllegalStateException(
          "The profile %s is invalid. To see why, pass its file to 'ritsem topics --list --command-config' on the broker's machine"
              .formatted(profile));
    }
  }

  private Map<String, String> read(String profile) {
    if (profiles.isEmpty()) {
      throw new IllegalStateException(
          "The profile %s needs the setting %s on every broker"
              .formatted(profile, LinkSettings.PROFILES_DIR.name()));
    }
    Path file = Path.of(profiles, profile + ".properties");
    Properties all = new Properties();
    try (Reader reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
      all.load(reader);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "Cannot read the profile %s: %s".formatted(file, FileFaults.explain(e)), e);
    }
    if (!all.containsKey("bootstrap.servers")) {
      throw new IllegalStateException("The profile %s has no bootstrap.servers".formatted(file));
    }
    return all.stringPropertyNames().stream()
        .collect(Collectors.toMap(name -> name, all::getProperty));
  }

  private void close(AdminConnection connection) {
    if (open.remove(connection)) {
      Callbacks.logFailure(connection.close());
    }
  }

  /** For a node that ends without stopping its links. */
  void closeAll() {
    open.forEach(this::close);
  }
}
