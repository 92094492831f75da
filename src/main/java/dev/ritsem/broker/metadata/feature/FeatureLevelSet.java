package dev.ritsem.broker.metadata.feature;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.EventFormat;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.Map;
import java.util.TreeMap;

/** A feature was finalised at a level; level 0 disables it. */
public record FeatureLevelSet(String feature, short level) implements MetadataEvent {
  static final EventFormat<FeatureLevelSet> FORMAT =
      new EventFormat<>("feature-level-set-1", FeatureLevelSet.class);

  @Override
  public ClusterImage applyTo(ClusterImage image) {
    Map<String, Short> next = new TreeMap<>(FeaturesImage.of(image).finalized());
    next.put(feature, level);
    return image.with(FeaturesImage.PART, new FeaturesImage(next));
  }
}
