package dev.ritsem.broker.metadata.telemetry;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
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
import java.util.function.ToLongFunction;

/** The controller's decisions about subscriptions of client metrics. */
public final class ClientMetricsControl implements SubjectControl {
  // Of all subscriptions: each node keeps them parsed, and goes through them for each client.
  private static final int SUBSCRIPTIONS_MAX = 1_000;
  private static final int PATTERNS_MAX = 100;
  private static final int CHARACTERS_MAX = 100_000;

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
    ClientMetricsSubscription changed = new ClientMetricsSubscription(request.name(), after);
    changed.validate();
    requireRoom(ClientMetricsImage.of(image), changed);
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

  private static void requireRoom(ClientMetricsImage before, ClientMetricsSubscription changed) {
    ClientMetricsImage after = before.with(changed);
    if (outgrows(SUBSCRIPTIONS_MAX, one -> 1, before, after)
        || outgrows(PATTERNS_MAX, ClientMetricsSubscription::patternCount, before, after)
        || outgrows(CHARACTERS_MAX, ClientMetricsSubscription::characters, before, after)) {
      throw new WireException(
          ErrorCode.POLICY_VIOLATION,
          "Client metrics are limited to %s subscriptions, with %s patterns and %s characters in all. Delete or shorten some first."
              .formatted(SUBSCRIPTIONS_MAX, PATTERNS_MAX, CHARACTERS_MAX));
    }
  }

  /** Metadata that was taken over from Kafka may exceed a limit, and must be able to shrink. */
  private static boolean outgrows(
      int limit,
      ToLongFunction<ClientMetricsSubscription> size,
      ClientMetricsImage before,
      ClientMetricsImage after) {
    return after.all().stream().mapToLong(size).sum()
        > Math.max(limit, before.all().stream().mapToLong(size).sum());
  }
}
