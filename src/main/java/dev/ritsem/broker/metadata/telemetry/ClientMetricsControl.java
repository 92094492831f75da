package dev.ritsem.broker.metadata.telemetry;

import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.Decisions;
import dev.ritsem.broker.metadata.controller.EventWrites;
import dev.ritsem.broker.metadata.controller.PolicyCheck;
import dev.ritsem.broker.metadata.controller.PolicyVerdicts;
import dev.ritsem.broker.metadata.controller.SubjectControl;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsRequest.AlterClientMetrics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The controller's decisions about subscriptions of client metrics. */
public final class ClientMetricsControl implements SubjectControl {
  @Override
  public void register(Decisions decisions) {
    decisions.on(AlterClientMetrics.class, ClientMetricsControl::alter);
  }

  private static ControllerResult<Integer> alter(
      ClusterImage image, AlterClientMetrics request, PolicyVerdicts policies) {
    ConfigOperation.check(request.operations());
    Map<String, String> before = ClientMetricsImage.of(image).configs(request.name());
    Map<String, String> after = new TreeMap<>(request.replaceAll() ? Map.of() : before);
    for (ConfigOperation operation : request.operations()) {
      boolean isList = !operation.key().equals(ClientMetricsSubscription.INTERVAL_MS);
      String value = operation.applyTo(isList ? after.getOrDefault(operation.key(), "") : null);
      if (value == null) {
        after.remove(operation.key());
      } else {
        after.put(operation.key(), value.trim());
      }
    }
    new ClientMetricsSubscription(request.name(), after).validate();
    policies.requireConfigs(
        PolicyCheck.Resource.CLIENT_METRICS,
        request.name(),
        ConfigOperation.keys(request.operations()),
        before,
        after);
    return new ControllerResult<>(
        request.validateOnly() || after.equals(before)
            ? List.of()
            : List.of(EventWrites.checked(new ClientMetricsChanged(request.name(), after))),
        after.size());
  }
}
