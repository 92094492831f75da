package dev.ritsem.broker.metadata.image;

import dev.ritsem.base.BrokerId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the cluster's metadata at one version, like Kafka's MetadataImage: the
 * cluster id, the controller, and a part for each subject, such as topics or brokers. Images change
 * only by {@link #apply}, so brokers that have applied the same events have equal images.
 */
public final class ClusterImage {
  /** The image before the first event. */
  public static final ClusterImage EMPTY = new ClusterImage(0, "", null, 0, Map.of());

  private final long version;
  private final String clusterId;
  private final @Nullable BrokerId controllerId;
  private final int controllerEpoch;

  /** Each value has its key's type. Empty parts may be missing. */
  private final Map<ImagePart<?>, Object> parts;

  private ClusterImage(
      long version,
      String clusterId,
      @Nullable BrokerId controllerId,
      int controllerEpoch,
      Map<ImagePart<?>, Object> parts) {
    this.version = version;
    this.clusterId = clusterId;
    this.controllerId = controllerId;
    this.controllerEpoch = controllerEpoch;
    this.parts = parts;
  }

  /**
   * The sequence number of the last applied event. Clients see it as the epoch of the finalised
   * features.
   */
  public long version() {
    return version;
  }

  /** Generated when the cluster is formatted; empty before. */
  public String clusterId() {
    return clusterId;
  }

  /** Whether the cluster has an id. */
  public boolean isFormatted() {
    return !clusterId.isEmpty();
  }

  /** The broker that runs the controller; null before the first one. */
  public @Nullable BrokerId controllerId() {
    return controllerId;
  }

  /** Increases with each controller, from 1; 0 before the first one. */
  public int controllerEpoch() {
    return controllerEpoch;
  }

  /** The part of one subject. */
  @SuppressWarnings("unchecked") // with() puts values of the key's type only
  public <P> P get(ImagePart<P> part) {
    Object present = parts.get(part);
    return present == null ? part.empty() : (P) present;
  }

  /**
   * The image after one more event.
   *
   * @throws IllegalStateException if the event contradicts this image; the node must then stop
   *     applying events
   */
  public ClusterImage apply(MetadataEvent event) {
    ClusterImage changed = event.applyTo(this);
    return changed.at(
        version + 1, changed.clusterId, changed.controllerId, changed.controllerEpoch);
  }

  /** The image after some more events. */
  public ClusterImage applyAll(List<? extends MetadataEvent> events) {
    ClusterImage image = this;
    for (MetadataEvent event : events) {
      image = image.apply(event);
    }
    return image;
  }

  /** A copy with another part and the same version. Only for implementations of events. */
  public <P> ClusterImage with(ImagePart<P> part, P changed) {
    Map<ImagePart<?>, Object> next = new HashMap<>(parts);
    next.put(part, changed);
    return new ClusterImage(version, clusterId, controllerId, controllerEpoch, next);
  }

  /** A copy with the same version and no other part than this one. */
  public <P> ClusterImage withOnly(ImagePart<P> part, P value) {
    return new ClusterImage(version, clusterId, controllerId, controllerEpoch, Map.of(part, value));
  }

  ClusterImage withClusterId(String id) {
    return new ClusterImage(version, id, controllerId, controllerEpoch, parts);
  }

  ClusterImage withController(BrokerId id, int epoch) {
    return new ClusterImage(version, clusterId, id, epoch, parts);
  }

  /** A copy with the same parts, for an image read from storage. */
  ClusterImage at(long itsVersion, String id, @Nullable BrokerId controller, int epoch) {
    return new ClusterImage(itsVersion, id, controller, epoch, parts);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ClusterImage that
        && version == that.version
        && clusterId.equals(that.clusterId)
        && Objects.equals(controllerId, that.controllerId)
        && controllerEpoch == that.controllerEpoch
        && hasPartsOf(that);
  }

  private boolean hasPartsOf(ClusterImage that) {
    Set<ImagePart<?>> either = new HashSet<>(parts.keySet());
    either.addAll(that.parts.keySet());
    return either.stream().allMatch(part -> get(part).equals(that.get(part)));
  }

  @Override
  public int hashCode() {
    return Objects.hash(version, clusterId);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("ClusterImage[version=").append(version);
    text.append(", clusterId=").append(clusterId);
    text.append(", controllerId=").append(controllerId);
    text.append(", controllerEpoch=").append(controllerEpoch);
    parts.forEach(
        (part, value) -> text.append(", ").append(part.field()).append('=').append(value));
    return text.append(']').toString();
  }
}
