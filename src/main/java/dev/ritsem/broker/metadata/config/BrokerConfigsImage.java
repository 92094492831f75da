package dev.ritsem.broker.metadata.config;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePart;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The dynamic broker configs (KIP-226). A value for a single broker overrides the cluster-wide
 * default, and both override the broker's properties file.
 *
 * @param ofBroker configs of single brokers, registered or not; no map is empty
 * @param ofAll cluster-wide defaults, ordered by key
 */
public record BrokerConfigsImage(
    SortedMap<BrokerId, Map<String, String>> ofBroker, Map<String, String> ofAll) {
  /** The configs of brokers in an image. */
  public static final ImagePart<BrokerConfigsImage> PART =
      ImagePart.ofList(
          "brokerConfigs",
          new BrokerConfigsImage(new TreeMap<>(), Map.of()),
          ConfigsOfBroker.class,
          BrokerConfigsImage::all,
          BrokerConfigsImage::of,
          ConfigEvent.FORMATS_OF_BROKERS);

  /**
   * The stored configs of one broker.
   *
   * @param broker null for the cluster-wide defaults
   */
  private record ConfigsOfBroker(@Nullable BrokerId broker, Map<String, String> configs) {}

  public BrokerConfigsImage {
    SortedMap<BrokerId, Map<String, String>> copies = new TreeMap<>();
    ofBroker.forEach(
        (id, configs) -> {
          if (!configs.isEmpty()) {
            copies.put(id, Collections.unmodifiableMap(new TreeMap<>(configs)));
          }
        });
    ofBroker = Collections.unmodifiableSortedMap(copies);
    ofAll = Collections.unmodifiableMap(new TreeMap<>(ofAll));
  }

  public static BrokerConfigsImage of(ClusterImage image) {
    return image.get(PART);
  }

  private List<ConfigsOfBroker> all() {
    List<ConfigsOfBroker> all = new ArrayList<>();
    all.add(new ConfigsOfBroker(null, ofAll));
    ofBroker.forEach((broker, configs) -> all.add(new ConfigsOfBroker(broker, configs)));
    return all;
  }

  private static BrokerConfigsImage of(List<ConfigsOfBroker> all) {
    BrokerConfigsImage image = PART.empty();
    for (ConfigsOfBroker one : all) {
      image = image.with(one.broker(), one.configs());
    }
    return image;
  }

  /**
   * The configs set for one broker, or the cluster-wide defaults.
   *
   * @param broker null for the cluster-wide defaults
   */
  public Map<String, String> configs(@Nullable BrokerId broker) {
    return broker == null ? ofAll : ofBroker.getOrDefault(broker, Map.of());
  }

  /** The effective dynamic value at a broker; null if none is set. */
  public @Nullable String value(BrokerId broker, String key) {
    String own = configs(broker).get(key);
    return own == null ? ofAll.get(key) : own;
  }

  BrokerConfigsImage with(@Nullable BrokerId broker, Map<String, String> configs) {
    if (broker == null) {
      return new BrokerConfigsImage(ofBroker, configs);
    }
    SortedMap<BrokerId, Map<String, String>> next = new TreeMap<>(ofBroker);
    next.put(broker, configs);
    return new BrokerConfigsImage(next, ofAll);
  }
}
