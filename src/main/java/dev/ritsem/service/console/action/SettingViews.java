package dev.ritsem.service.console.action;

import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** The effective settings of topics and nodes. Brokers never return sensitive values. */
final class SettingViews {
  private SettingViews() {}

  private record SettingRow(
      String name,
      @Nullable String value,
      ConfigEntry.ConfigSource source,
      boolean sensitive,
      boolean readOnly,
      @Nullable String documentation) {
    static SettingRow of(ConfigEntry entry) {
      return new SettingRow(
          entry.name(),
          entry.value(),
          entry.source(),
          entry.isSensitive(),
          entry.isReadOnly(),
          entry.documentation());
    }
  }

  static CompletionStage<?> ofTopic(HttpCall call, UserCluster cluster) {
    return describe(cluster, ConfigResource.Type.TOPIC, call.part("topic"));
  }

  static CompletionStage<?> ofNode(HttpCall call, UserCluster cluster) {
    String id = call.part("node");
    return cluster
        .admin()
        .describeCluster()
        .thenCompose(described -> {
          if (described.brokers().stream().noneMatch(node -> node.idString().equals(id))) {
            throw new HttpException(404, "Node %s does not exist or is down.".formatted(id));
          }
          return describe(cluster, ConfigResource.Type.BROKER, id);
        });
  }

  private static CompletionStage<List<SettingRow>> describe(
      UserCluster cluster, ConfigResource.Type type, String name) {
    return cluster
        .admin()
        .describeConfig(new ConfigResource(type, name))
        .thenApply(config ->
            config.entries().stream()
                .map(SettingRow::of)
                .sorted(Comparator.comparing(SettingRow::name))
                .toList());
  }
}
