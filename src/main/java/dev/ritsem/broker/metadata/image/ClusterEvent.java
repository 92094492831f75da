package dev.ritsem.broker.metadata.image;

import dev.ritsem.base.BrokerId;
import java.util.List;

/** A change of the cluster's id or controller. */
public interface ClusterEvent extends MetadataEvent {
  /** All formats of these events, including old ones. */
  List<EventFormat<?>> FORMATS =
      List.of(
          new EventFormat<>("cluster-formatted-1", ClusterFormatted.class),
          new EventFormat<>("controller-elected-1", ControllerElected.class));

  /** The cluster got its id. Always the first event. */
  record ClusterFormatted(String clusterId) implements ClusterEvent {
    public ClusterFormatted {
      if (clusterId.isEmpty()) {
        throw new IllegalArgumentException("the cluster id is missing");
      }
    }

    @Override
    public ClusterImage applyTo(ClusterImage image) {
      if (image.isFormatted()) {
        throw new IllegalStateException("the cluster already has an id: " + image.clusterId());
      }
      return image.withClusterId(clusterId);
    }
  }

  /** A controller was elected. Its epoch is higher than all earlier ones. */
  record ControllerElected(BrokerId controllerId, int controllerEpoch) implements ClusterEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      if (controllerEpoch <= image.controllerEpoch()) {
        throw new IllegalStateException(
            "controller epoch %s is not greater than %s"
                .formatted(controllerEpoch, image.controllerEpoch()));
      }
      return image.withController(controllerId, controllerEpoch);
    }
  }
}
