package dev.ritsem.broker.metadata.feature;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePart;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The finalised features of the cluster with their levels (KIP-584).
 *
 * @param finalized levels by feature name, ordered by name; a feature at level 0 is disabled, and
 *     stays so when another controller takes over
 */
public record FeaturesImage(Map<String, Short> finalized) {
  /** The features in an image. */
  public static final ImagePart<FeaturesImage> PART =
      new ImagePart<>(
          "features",
          new FeaturesImage(Map.of()),
          FeaturesImage::write,
          FeaturesImage::read,
          List.of(FeatureLevelSet.FORMAT));

  public FeaturesImage {
    finalized = Collections.unmodifiableMap(new TreeMap<>(finalized));
  }

  public static FeaturesImage of(ClusterImage image) {
    return image.get(PART);
  }

  /** Whether the cluster has this feature at this level or a higher one. */
  public boolean has(String feature, int level) {
    return finalized.getOrDefault(feature, (short) 0) >= level;
  }

  private static void write(FeaturesImage features, JsonGenerator out) throws IOException {
    out.writeStartObject();
    for (Map.Entry<String, Short> feature : features.finalized().entrySet()) {
      out.writeNumberField(feature.getKey(), feature.getValue());
    }
    out.writeEndObject();
  }

  private static FeaturesImage read(JsonParser in) throws IOException {
    Map<String, Short> features = new TreeMap<>();
    while (in.nextToken() != JsonToken.END_OBJECT) {
      String name = in.currentName();
      in.nextToken();
      features.put(name, in.getShortValue());
    }
    return new FeaturesImage(features);
  }
}
