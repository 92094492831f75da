package dev.ritsem.broker.metadata.feature;

import dev.ritsem.broker.metadata.controller.ControllerRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request to the controller about finalised features. */
public sealed interface FeatureRequest<R> extends ControllerRequest<R> {
  /**
   * Finalises features at other levels: all, or none if one is refused. The response is the number
   * of changed features.
   */
  record UpdateFeatures(List<FeatureUpdate> updates, boolean validateOnly)
      implements FeatureRequest<Integer> {}

  /**
   * A feature and its new level.
   *
   * @param level 0 disables the feature
   * @param direction what the client allows; null if it sent an unknown type
   */
  record FeatureUpdate(String feature, short level, @Nullable Direction direction) {}

  /** Whether a level may rise or fall. */
  enum Direction {
    UPGRADE,
    DOWNGRADE
  }
}
