package dev.ritsem.broker.metadata.config;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePart;
import dev.ritsem.broker.metadata.image.PersistentMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The dynamic broker configs (KIP-226). A value for a single broker overrides the cluster-wide
 * default, and both override the broker's properties file.
 *
 * @param byBroker configs of single brokers, registered or not; none are empty
 * @param ofAll cluster-wide defaults, ordered by key
 * @param bytes the sum of {@link #bytesOf} for the defaults and all brokers
 */
public record BrokerConfigsImage(
    PersistentMap<BrokerId, ConfigsOfBroker> byBroker, Map<String, String> ofAll, long bytes) {
  /** The configs of brokers in an image. */
  public static final ImagePart<BrokerConfigsImage> PART =
      ImagePart.ofList(
          "brokerConfigs",
          new BrokerConfigsImage(PersistentMap.empty(), Map.of(), 0),
          ConfigsOfBroker.class,
          BrokerConfigsImage::all,
          BrokerConfigsImage::of,
          ConfigEvent.FORMATS_OF_BROKERS);

  /** What a broker with configs takes in the heap, besides their text. */
  private static final int BROKER_BYTES = 500;

  /**
   * The stored configs of one broker.
   *
   * @param broker null for the cluster-wide defaults
   * @param configs ordered by key
   */
  public record ConfigsOfBroker(@Nullable BrokerId broker, Map<String, String> configs) {
    public ConfigsOfBroker {
      configs = Collections.unmodifiableMap(new TreeMap<>(configs));
    }
  }

  public static BrokerConfigsImage of(ClusterImage image) {
    return image.get(PART);
  }

  private List<ConfigsOfBroker> all() {
    List<ConfigsOfBroker> all = new ArrayList<>();
    all.add(new ConfigsOfBroker(null, ofAll));
    all.addAll(byBroker.values());
    return all;
  }

  private static BrokerConfigsImage of(List<ConfigsOfBroker> all) {
    BrokerConfigsImage image = PART.empty();
    for (ConfigsOfBroker one : all) {
      image = image.with(one.broker(), one.configs());
    }
    return image;
  }

  /** The brokers that have configs of their own, in order. */
  public List<BrokerId> brokers() {
    return byBroker.values().stream().map(one -> Objects.requireNonNull(one.broker())).toList();
  }

  /**
   * The configs set for one broker, or the cluster-wide defaults.
   *
   * @param broker null for the cluster-wide defaults
   */
  public Map<String, String> configs(@Nullable BrokerId broker) {
    if (broker == null) {
      return ofAll;
    }
    ConfigsOfBroker own = byBroker.get(broker);
    return own == null ? Map.of() : own.configs();
  }

  /** The effective dynamic value at a broker; null if none is set. */
  public @Nullable String value(BrokerId broker, String key) {
    String own = configs(broker).get(key);
    return own == null ? ofAll.get(key) : own;
  }

  BrokerConfigsImage with(@Nullable BrokerId broker, Map<String, String> configs) {
    ConfigsOfBroker next = new ConfigsOfBroker(broker, configs);
    long nextBytes = bytes - bytesOf(configs(broker)) + bytesOf(configs);
    if (broker == null) {
      return new BrokerConfigsImage(byBroker, next.configs(), nextBytes);
    }
    return new BrokerConfigsImage(
        configs.isEmpty() ? byBroker.remove(broker) : byBroker.put(broker, next), ofAll, nextBytes);
  }

  /** What the configs of a broker count toward their limit. */
  static long bytesOf(Map<String, String> configs) {
    return configs.isEmpty() ? 0 : BROKER_BYTES + CborFields.bytesMax(configs);
  }
}
