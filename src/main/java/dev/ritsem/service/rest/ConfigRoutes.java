package dev.ritsem.service.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** The settings of topics, as REST Proxy v3 has them. */
record ConfigRoutes(ClusterRoutes cluster) {
  private static final String CONFIGS = ClusterRoutes.TOPIC + "/configs";
  private static final int BODY_BYTES_MAX = 100_000;

  List<HttpRoute> below(String prefix) {
    return List.of(
        HttpRoute.get(prefix + CONFIGS, "Lists a topic's configs.")
            .answerLater(call ->
                configs(cluster.checked(call), prefix, null)
                    .thenApply(all -> Entities.list("KafkaTopicConfig", url(call, prefix), all))),
        HttpRoute.get(prefix + CONFIGS + "/{name}", "Returns a topic config.")
            .answerLater(call ->
                configs(cluster.checked(call), prefix, call.part("name"))
                    .thenApply(ConfigRoutes::only)),
        HttpRoute.change(
                HttpMethod.PUT,
                prefix + CONFIGS + "/{name}",
                "Sets a topic config.",
                BODY_BYTES_MAX)
            .answerLater(call ->
                alter(
                    cluster.checked(call),
                    List.of(change(call.part("name"), OpType.SET, call.json().path("value"))))),
        HttpRoute.change(
                HttpMethod.DELETE,
                prefix + CONFIGS + "/{name}",
                "Resets a topic config to its default.",
                0)
            .answerLater(call ->
                alter(
                    cluster.checked(call),
                    List.of(change(call.part("name"), OpType.DELETE, NullNode.instance)))),
        HttpRoute.change(
                HttpMethod.POST,
                prefix + CONFIGS + ":alter",
                "Sets or resets several topic configs.",
                BODY_BYTES_MAX)
            .answerLater(call -> alter(cluster.checked(call), changes(call.json()))));
  }

  private PublicUrl url(HttpCall call, String prefix) {
    return cluster.url(call, prefix).with("topics", call.part("topic"), "configs");
  }

  private static HttpReply only(List<Map<String, Object>> found) {
    if (found.isEmpty()) {
      throw HttpException.notFound("this setting");
    }
    return HttpReply.json(found.get(0));
  }

  /** The values of all settings of a topic; those of secret ones are missing. */
  CompletionStage<Map<String, String>> values(HttpCall call) {
    return describe(call, null)
        .thenApply(configs -> {
          Map<String, String> values = new TreeMap<>();
          configs.stream()
              .filter(config -> config.value() != null)
              .forEach(config -> values.put(config.name(), config.value()));
          return values;
        });
  }

  private CompletionStage<List<Map<String, Object>>> configs(
      HttpCall call, String prefix, @Nullable String name) {
    return describe(call, name)
        .thenApply(configs ->
            configs.stream()
                .map(config ->
                    Entities.one(
                        "KafkaTopicConfig",
                        url(call, prefix).with(config.name()),
                        fields(call, config)))
                .toList());
  }

  private Map<String, Object> fields(HttpCall call, ConfigEntry config) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("cluster_id", cluster.node().clusterId());
    fields.put("topic_name", call.part("topic"));
    fields.put("name", config.name());
    fields.put("value", config.value());
    fields.put("is_default", config.source() != ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG);
    fields.put("is_read_only", config.isReadOnly());
    fields.put("is_sensitive", config.isSensitive());
    fields.put("source", config.source().name());
    return fields;
  }

  /** Changes: {@code {"data":[{"name":"retention.ms","operation":"SET","value":"1000"}]}}. */
  private static List<AlterConfigOp> changes(JsonNode body) {
    List<AlterConfigOp> changes = new ArrayList<>();
    for (JsonNode one : body.path("data")) {
      String operation = one.path("operation").asText("SET");
      if (!operation.equals("SET") && !operation.equals("DELETE")) {
        throw HttpException.badRequest("operation must be SET or DELETE, not " + operation);
      }
      changes.add(change(one.path("name").asText(), OpType.valueOf(operation), one.path("value")));
    }
    return changes;
  }

  private static AlterConfigOp change(String name, OpType operation, JsonNode value) {
    if (operation == OpType.SET && !value.isValueNode()) {
      throw HttpException.badRequest("%s needs a value".formatted(name));
    }
    return new AlterConfigOp(
        new ConfigEntry(name, operation == OpType.SET ? value.asText() : null), operation);
  }

  private static ConfigResource topic(HttpCall call) {
    return new ConfigResource(ConfigResource.Type.TOPIC, call.part("topic"));
  }

  /** One config of the topic, or all for null. */
  private CompletionStage<List<ConfigEntry>> describe(HttpCall call, @Nullable String name) {
    return cluster
        .admin(call)
        .describeConfig(topic(call))
        .thenApply(config ->
            config.entries().stream()
                .filter(entry -> name == null || entry.name().equals(name))
                .sorted(Comparator.comparing(ConfigEntry::name))
                .toList());
  }

  private CompletionStage<HttpReply> alter(HttpCall call, List<AlterConfigOp> changes) {
    return cluster
        .admin(call)
        .incrementalAlterConfig(topic(call), changes)
        .thenApply(done -> ClusterRoutes.done());
  }
}
