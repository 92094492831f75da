package dev.ritsem.tool.connect;

import dev.ritsem.client.internal.connect.WorkerCredentials;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings of a worker where Connect has no default, or one that fails on small clusters. */
public final class WorkerSettings {
  /** The group of the workers, and the beginning of the names of their three topics. */
  private static final String GROUP = "connect";

  private static final int REPLICAS_MAX = 3;

  private WorkerSettings() {}

  /**
   * The settings by name.
   *
   * @param nodes how many nodes the cluster has
   * @param host where the worker listens, and where other workers reach it
   */
  public static Map<String, String> of(
      ClientLogin login, int nodes, String host, int port, ConnectDirectory directory) {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("group.id", GROUP);
    for (String topic : List.of("config", "offset", "status")) {
      settings.put(
          topic + ".storage.topic", GROUP + "-" + topic + (topic.equals("status") ? "" : "s"));
      settings.put(
          topic + ".storage.replication.factor", Integer.toString(Math.min(REPLICAS_MAX, nodes)));
    }
    // Records with their schemas, which sinks for databases need.
    settings.put("key.converter", "org.apache.kafka.connect.json.JsonConverter");
    settings.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
    settings.put("listeners", "http://%s:%s".formatted(host, port));
    settings.put("rest.advertised.host.name", host);
    settings.put("rest.advertised.port", Integer.toString(port));
    settings.put("plugin.path", directory.plugins().toString());
    // After the loss of a worker its tasks would stand still for five minutes, and after a crash
    // sources would repeat the records of a whole one.
    settings.put("scheduled.rebalance.max.delay.ms", "10000");
    settings.put("offset.flush.interval.ms", "10000");
    settings.putAll(providers(directory));
    settings.putAll(login.settings(List.of("", "producer.", "consumer.", "admin.")));
    return settings;
  }

  /**
   * Connectors can use ${env:CONNECT_NAME} and ${file:PATH:KEY}, but nothing else that the worker
   * can read.
   */
  private static Map<String, String> providers(ConnectDirectory directory) {
    String files =
        Stream.of(directory.secrets(), Path.of("/run/secrets"))
            .filter(Files::isDirectory)
            .map(Path::toString)
            .collect(Collectors.joining(","));
    return Map.of(
        "config.providers",
        "env,file",
        "config.providers.env.class",
        "org.apache.kafka.common.config.provider.EnvVarConfigProvider",
        "config.providers.env.param.allowlist.pattern",
        "CONNECT_.*",
        "config.providers.file.class",
        "org.apache.kafka.common.config.provider.FileConfigProvider",
        "config.providers.file.param.allowed.paths",
        files);
  }

  /** Makes the REST API demand the password, whichever other extensions the settings name. */
  public static void requirePassword(Map<String, String> settings, WorkerCredentials credentials) {
    settings.put(WorkerCredentials.SETTING, credentials.password());
    settings.merge(
        "rest.extension.classes",
        ConnectDirectory.AUTHENTICATION,
        (others, own) -> others.isBlank() ? own : others + "," + own);
  }
}
