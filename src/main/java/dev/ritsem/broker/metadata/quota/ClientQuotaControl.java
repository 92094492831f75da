package dev.ritsem.broker.metadata.quota;

import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.Decisions;
import dev.ritsem.broker.metadata.controller.EventWrites;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.controller.SubjectControl;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.quota.ClientQuotaRequest.AlterClientQuotas;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The controller's decisions about client quotas. Unchanged quotas are not written. */
public final class ClientQuotaControl implements SubjectControl {
  @Override
  public void register(Decisions decisions) {
    decisions.on(AlterClientQuotas.class, (image, request) -> alter(image, request.changes()));
  }

  private static ControllerResult<Integer> alter(
      ClusterImage image, List<ClientQuotasChanged> changes) {
    List<MetadataEvent> events = new ArrayList<>();
    for (ClientQuotasChanged change : changes) {
      Map<String, Double> present = ClientQuotasImage.of(image).of(change.entity());
      Map<String, Double> set = new HashMap<>(change.set());
      set.entrySet().removeIf(value -> value.getValue().equals(present.get(value.getKey())));
      List<String> removed = change.removed().stream().filter(present::containsKey).toList();
      if (!set.isEmpty() || !removed.isEmpty()) {
        events.add(EventWrites.checked(new ClientQuotasChanged(change.entity(), set, removed)));
      }
    }
    RequestLimits.checkEvents(events);
    return new ControllerResult<>(events, events.size());
  }
}
