package dev.ritsem.service.health;

import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.broker.http.BodySchemas;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.service.NodeProbes;
import dev.ritsem.service.Service;
import dev.ritsem.service.ServiceContext;
import java.util.List;

/**
 * The health endpoints of a node: {@code /health/live} fails if it must be restarted, {@code
 * /health/ready} if clients should not be sent to it. Both return the reasons.
 */
public final class HealthService implements Service {
  private static final int OK = 200;
  private static final int UNAVAILABLE = 503;

  private record ProbeResult(String status, List<String> reasons) {}

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of();
  }

  @Override
  public void start(ServiceContext node) {
    node.serve(
        "/health", () -> new BodySchemas(HealthService.class, "").describe(paths(node.probes())));
  }

  private static List<HttpRoute> paths(NodeProbes probes) {
    return List.of(
        HttpRoute.get("/health/live", "Checks liveness. Returns 503 if the node needs a restart.")
            .forEveryone()
            .answerLater(call ->
                probes
                    .livenessFailures()
                    .thenApply(reasons -> reply("live", "restart it", reasons))),
        HttpRoute.get(
                "/health/ready", "Checks readiness. Returns 503 if clients should avoid the node.")
            .forEveryone()
            .answer(call -> reply("ready", "not ready", probes.readinessFailures())));
  }

  private static HttpReply reply(String good, String bad, List<String> reasons) {
    ProbeResult result = new ProbeResult(reasons.isEmpty() ? good : bad, reasons);
    return HttpReply.probe(reasons.isEmpty() ? OK : UNAVAILABLE, result);
  }
}
