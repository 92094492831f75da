package dev.ritsem.broker.metadata.config;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Setting;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.RegisteredLogDir;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigAlteration.OperationType;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The brokers that get no new replicas, because all their log directories are cordoned (KIP-1066).
 * A broker with other directories chooses one of those by itself.
 */
public final class CordonedLogDirs {
  private CordonedLogDirs() {}

  /** The brokers on which new replicas can be placed, fenced ones included. */
  public static List<BrokerRegistration> usableBrokers(ClusterImage image) {
    return BrokersImage.of(image).byId().values().stream()
        .filter(broker -> !areAllCordoned(BrokerConfigsImage.of(image), broker))
        .toList();
  }

  /** Whether a broker is registered and gets no new replicas. */
  public static boolean isCordoned(ClusterImage image, BrokerId id) {
    BrokerRegistration broker = BrokersImage.of(image).find(id);
    return broker != null && areAllCordoned(BrokerConfigsImage.of(image), broker);
  }

  private static boolean areAllCordoned(BrokerConfigsImage configs, BrokerRegistration broker) {
    String value = configs.configs(broker.id()).get(LogSettings.CORDONED_LOG_DIRS.name());
    List<RegisteredLogDir> known = broker.logDirs();
    if (value == null) {
      return !known.isEmpty() && known.stream().allMatch(RegisteredLogDir::cordoned);
    }
    List<String> cordoned = LogSettings.CORDONED_LOG_DIRS.read(value, "the cluster's metadata");
    return cordoned.contains(LogSettings.ALL_CORDONED)
        || (!known.isEmpty() && cordoned.containsAll(paths(known)));
  }

  /**
   * Checks a new value for a broker.
   *
   * @throws WireException with INVALID_REQUEST if it names a directory that the broker does not
   *     have
   */
  static void check(ClusterImage image, @Nullable BrokerId id, List<String> cordoned) {
    BrokerRegistration broker = id == null ? null : BrokersImage.of(image).find(id);
    if (broker != null) {
      LogSettings.whyNotCordoned(cordoned, paths(broker.logDirs()))
          .ifPresent(reason -> {
            throw WireException.invalidRequest(reason);
          });
    }
  }

  /**
   * Checks a change that arrives at the controller listener, which in Kafka can only uncordon.
   *
   * @throws WireException with INVALID_CONFIG if it cordons another directory
   */
  public static void checkOnlyUncordons(ClusterImage image, BrokerConfigAlteration alteration) {
    Setting<List<String>> setting = LogSettings.CORDONED_LOG_DIRS;
    String before =
        BrokerConfigsImage.of(image).configs(alteration.broker()).getOrDefault(setting.name(), "");
    for (ConfigOperation operation : alteration.operations()) {
      String value = operation.value();
      boolean adds =
          operation.type() == OperationType.SET || operation.type() == OperationType.APPEND;
      if (adds
          && value != null
          && operation.key().equals(setting.name())
          && !setting
              .read(before, "the cluster's metadata")
              .containsAll(setting.read(value, "request"))) {
        throw new WireException(
            ErrorCode.INVALID_CONFIG,
            "A controller can only remove directories from %s. Connect to a broker to add one."
                .formatted(setting.name()));
      }
    }
  }

  private static List<String> paths(List<RegisteredLogDir> directories) {
    return directories.stream().map(RegisteredLogDir::path).toList();
  }
}
