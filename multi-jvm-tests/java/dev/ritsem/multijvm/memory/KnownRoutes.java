package dev.ritsem.multijvm.memory;

import java.util.ArrayList;
import java.util.List;

/**
 * Every HTTP route of a node. Before you add one, think about what it can make a node hold. Unless
 * that is nothing, or only what another route or a Kafka API adds, give it a flood in {@link
 * HttpFloods}.
 */
final class KnownRoutes {
  /** The routes that a node's OpenAPI description does not list. */
  static final List<String> UNDESCRIBED = List.of("POST /login", "POST /logout", "GET /openapi");

  /** Paths, each followed by its methods. A leading dot stands for the last absolute path. */
  private static final String TABLE =
      """
      /health/live GET  /health/ready GET  /login POST  /logout POST  /metrics GET
      /metrics/clients GET  /metrics/cluster GET  /openapi GET  /{file} GET
      /api  ./balance GET  ./balance/{command} POST  ./changes GET  ./clients GET  ./find GET
        ./health GET  ./history/{series} GET  ./me GET  ./nodes GET  ./nodes/{node}/settings GET
        ./partitions/{name} GET  ./permissions GET  ./probe.js GET  ./records/{topic} GET
        ./schemas/{subject} POST DELETE  ./schemas/{subject}/compatibility PUT  ./topic-settings GET
        ./topics GET POST  ./transactions GET  ./{path} GET
      /api/connectors  GET POST  ./{connector} DELETE  ./{connector}/pause POST
        ./{connector}/restart POST  ./{connector}/resume POST  ./{connector}/settings GET
      /api/deleted-topics  GET  ./{id} DELETE  ./{id}/undelete POST
      /api  ./all-partitions GET  ./group-sizes GET  ./links GET  ./sign-on GET  ./token.js GET
        ./topic-retention GET
      /api/groups  GET  ./{group} GET DELETE  ./{group}/members GET
        ./{group}/members/{member} DELETE  ./{group}/offsets POST GET
      /api/topics/{topic}  GET DELETE  ./content GET  ./deleting-settings GET  ./partitions POST
        ./records DELETE POST  ./resend POST  ./schema GET  ./settings PATCH GET
      /api/users  POST GET  ./{user} DELETE GET  ./{user}/acls POST DELETE  ./{user}/password PUT
        ./{user}/quotas PUT
      /connect  ./ GET  ./admin/loggers GET  ./admin/loggers/{logger} GET PUT
        ./connector-plugins GET  ./connector-plugins/{plugin}/config GET
        ./connector-plugins/{plugin}/config/validate PUT  ./connectors GET POST  ./health GET
        ./{path} GET
      /connect/connectors/{connector}  GET DELETE  ./config GET PUT PATCH
        ./offsets GET PATCH DELETE  ./pause PUT  ./restart POST  ./resume PUT  ./status GET
        ./stop PUT  ./tasks GET  ./tasks/{task}/restart POST  ./tasks/{task}/status GET
        ./topics GET  ./topics/reset PUT
      /kafka  ./brokers GET  ./consumers/{group} POST  ./topics GET  ./v3/clusters GET
      /kafka/consumers/{group}/instances/{instance}  DELETE  ./assignments POST GET
        ./offsets POST GET  ./positions POST  ./positions/beginning POST  ./positions/end POST
        ./records GET  ./subscription POST GET DELETE
      /kafka/topics/{topic}  POST GET  ./keys/{key} POST GET  ./partitions GET
        ./partitions/{partition} POST GET  ./partitions/{partition}/offsets GET  ./records POST GET
      /kafka/v3/clusters/{cluster}  GET  ./consumer-groups GET  ./consumer-groups/{group} GET
        ./consumer-groups/{group}/lags GET  ./topics GET POST
      /kafka/v3/clusters/{cluster}/topics/{topic}  GET DELETE  ./configs GET
        ./configs/{name} GET PUT DELETE  ./configs:alter POST  ./partitions GET  ./records POST
      /registry  ./ GET  ./associations/resources/{namespace}/{topic} GET
        ./compatibility/subjects/{subject}/versions POST
        ./compatibility/subjects/{subject}/versions/{version} POST  ./config GET PUT DELETE
        ./config/{subject} GET PUT DELETE  ./contexts GET  ./contexts/{context} DELETE
        ./mode GET PUT DELETE  ./mode/{subject} GET PUT DELETE  ./subjects GET  ./v1/metadata/id GET
        ./v1/metadata/version GET
      /registry/schemas  GET  ./guids/{guid} GET  ./guids/{guid}/ids GET  ./ids/{id} GET
        ./ids/{id}/schema GET  ./ids/{id}/subjects GET  ./ids/{id}/versions GET  ./types GET
      /registry/subjects/{subject}  POST DELETE  ./metadata GET  ./versions GET POST
        ./versions/{version} GET DELETE  ./versions/{version}/referencedby GET
        ./versions/{version}/schema GET
      """;

  private KnownRoutes() {}

  /** Like {@code GET /api/topics/{topic}}. */
  static List<String> all() {
    List<String> routes = new ArrayList<>();
    String base = "";
    String path = "";
    for (String word : TABLE.strip().split("\\s+", -1)) {
      if (word.startsWith("/")) {
        base = word;
        path = word;
      } else if (word.startsWith(".")) {
        path = base + word.substring(1);
      } else {
        routes.add(word + " " + path);
      }
    }
    return routes;
  }
}
