package dev.ritsem.broker.metadata.telemetry;

import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import java.util.List;

/** A request to the controller about subscriptions of client metrics. */
public sealed interface ClientMetricsRequest<R> extends ControllerRequest<R> {
  /**
   * Creates, changes or deletes a subscription. The response is the number of its configs.
   *
   * @param replaceAll whether configs without an operation are removed
   */
  record AlterClientMetrics(
      String name, List<ConfigOperation> operations, boolean replaceAll, boolean validateOnly)
      implements ClientMetricsRequest<Integer> {
    public AlterClientMetrics {
      operations = List.copyOf(operations);
    }
  }
}
