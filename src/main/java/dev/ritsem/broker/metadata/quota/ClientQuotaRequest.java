package dev.ritsem.broker.metadata.quota;

import dev.ritsem.broker.metadata.controller.ControllerRequest;
import java.util.List;

/** A request to the controller about client quotas. */
public sealed interface ClientQuotaRequest<R> extends ControllerRequest<R> {
  /** Sets and removes quotas. The response is the number of changed entities. */
  record AlterClientQuotas(List<ClientQuotasChanged> changes)
      implements ClientQuotaRequest<Integer> {}
}
