package dev.ritsem.broker.metadata.feature;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.Decisions;
import dev.ritsem.broker.metadata.controller.SubjectControl;
import dev.ritsem.broker.metadata.feature.FeatureRequest.Direction;
import dev.ritsem.broker.metadata.feature.FeatureRequest.FeatureUpdate;
import dev.ritsem.broker.metadata.feature.FeatureRequest.UpdateFeatures;
import dev.ritsem.broker.metadata.feature.SupportedFeatures.Feature;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The controller's decisions about features. A new controller finalises each supported feature at
 * its initial level, unless a level is already set.
 */
public final class FeatureControl implements SubjectControl {
  @Override
  public void register(Decisions decisions) {
    decisions.on(
        UpdateFeatures.class,
        (image, request) -> update(image, request.updates(), request.validateOnly()));
  }

  private static ControllerResult<Integer> update(
      ClusterImage image, List<FeatureUpdate> updates, boolean validateOnly) {
    Map<String, Short> finalized = FeaturesImage.of(image).finalized();
    List<MetadataEvent> events = new ArrayList<>();
    for (FeatureUpdate update : updates) {
      short present = finalized.getOrDefault(update.feature(), (short) 0);
      refusal(update, present)
          .ifPresent(reason -> {
            throw refused(
                "Invalid update version %s for feature %s. %s"
                    .formatted(update.level(), update.feature(), reason));
          });
      if (update.feature().equals(SupportedFeatures.METADATA_VERSION)
          && SupportedFeatures.losesMetadata(present, update.level())) {
        throw refused(
            "Unsupported metadata.version downgrade from %s to %s. Refusing to perform the requested downgrade because it might delete metadata information."
                .formatted(present, update.level()));
      }
      if (update.level() != present) {
        events.add(new FeatureLevelSet(update.feature(), update.level()));
      }
    }
    return new ControllerResult<>(validateOnly ? List.of() : events, events.size());
  }

  private static WireException refused(String reason) {
    return new WireException(ErrorCode.INVALID_UPDATE_VERSION, reason);
  }

  private static Optional<String> refusal(FeatureUpdate update, short present) {
    if (update.direction() == null) {
      return Optional.of("The controller does not support the given upgrade type.");
    }
    if (update.level() < 0) {
      return Optional.of("A feature version cannot be less than 0.");
    }
    Feature feature = SupportedFeatures.find(update.feature());
    if (feature == null) {
      return Optional.of("This cluster does not support this feature.");
    }
    if (update.level() < feature.lowest() || update.level() > feature.highest()) {
      return Optional.of(
          "This cluster only supports versions %s-%s."
              .formatted(feature.lowest(), feature.highest()));
    }
    if (update.level() < present && update.direction() == Direction.UPGRADE) {
      return Optional.of(
          "Can't downgrade the version of this feature without setting the upgrade type to either"
              + " safe or unsafe downgrade.");
    }
    return update.level() > present && update.direction() == Direction.DOWNGRADE
        ? Optional.of("Can't downgrade to a newer version.")
        : Optional.empty();
  }

  @Override
  public List<MetadataEvent> takeOver(ClusterImage image) {
    Set<String> finalized = FeaturesImage.of(image).finalized().keySet();
    return SupportedFeatures.ALL.stream()
        .filter(feature -> !finalized.contains(feature.name()))
        .<MetadataEvent>map(feature -> new FeatureLevelSet(feature.name(), feature.initial()))
        .toList();
  }
}
