package dev.ritsem.broker.http.registry;

import dev.ritsem.broker.http.BodySchemas;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.registry.NodeRegistry;
import dev.ritsem.broker.registry.RegistryCall;
import dev.ritsem.broker.registry.RegistryOperation;
import dev.ritsem.wire.registryclient.RegistryReply;
import java.util.List;
import java.util.Map;

/** The paths of Confluent's API, for a registry in this node or elsewhere in the cluster. */
public final class RegistryRoutes {
  private static final String TYPE = "application/vnd.schemaregistry.v1+json";

  /** A schema has to fit into one record of its topic. */
  private static final int BODY_BYTES_MAX = 1_000_000;

  private RegistryRoutes() {}

  /**
   * The paths of all operations.
   *
   * @param prefix in front of each; may be empty
   */
  public static List<HttpRoute> of(NodeRegistry registry, String prefix) {
    return new BodySchemas(RegistryRoutes.class, prefix)
        .describe(
            registry.operations().stream()
                .map(operation -> path(registry, operation, prefix + operation.path()))
                .toList());
  }

  private static HttpRoute path(
      NodeRegistry registry, RegistryOperation operation, String template) {
    HttpMethod method = HttpMethod.valueOf(operation.method());
    HttpRoute.Plan plan =
        method == HttpMethod.GET
            ? HttpRoute.get(template, operation.about())
            : HttpRoute.change(
                method, template, operation.about(), operation.takesBody() ? BODY_BYTES_MAX : 0);
    for (Map.Entry<String, String> option : operation.options().entrySet()) {
      plan = plan.option(option.getKey(), option.getValue());
    }
    return plan.answerLater(call ->
        registry
            .answer(registryCall(operation, call), call.access())
            .thenApply(RegistryRoutes::document));
  }

  private static RegistryCall registryCall(RegistryOperation operation, HttpCall call) {
    return new RegistryCall(
        operation.name(),
        call.parts(),
        call.parameters(),
        operation.takesBody() ? call.text() : "");
  }

  private static HttpReply.Document document(RegistryReply reply) {
    return new HttpReply.Document(reply.status(), TYPE, reply.body().duplicate(), Map.of());
  }
}
