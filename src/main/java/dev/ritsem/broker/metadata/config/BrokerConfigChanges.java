package dev.ritsem.broker.metadata.config;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigAlteration.OperationType;
import dev.ritsem.broker.metadata.config.ConfigEvent.BrokerConfigsChanged;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.DuplicateNames;
import dev.ritsem.broker.metadata.controller.MetadataMemoryLimit;
import dev.ritsem.broker.metadata.controller.PolicyCheck;
import dev.ritsem.broker.metadata.controller.PolicyVerdicts;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The controller's logic for changes of dynamic broker configs (KIP-226). */
final class BrokerConfigChanges {
  /** Small, because the memory budget never refuses them: they may be the way out of a shortage. */
  private static final long BYTES_MAX = 2L << 20;

  private final DynamicBrokerSettings settings;

  BrokerConfigChanges(DynamicBrokerSettings settings) {
    this.settings = settings;
  }

  ControllerResult<List<BrokerConfigResult>> alter(
      ClusterImage image,
      List<BrokerConfigAlteration> alterations,
      boolean validateOnly,
      PolicyVerdicts policies) {
    checkSize(alterations);
    Set<String> repeated =
        DuplicateNames.in(alterations.stream().map(one -> String.valueOf(one.broker())).toList());
    List<BrokerConfigResult> results = new ArrayList<>();
    List<MetadataEvent> events = new ArrayList<>();
    MetadataMemoryLimit room =
        new MetadataMemoryLimit("broker configs", BrokerConfigsImage.of(image)::bytes, BYTES_MAX);
    for (BrokerConfigAlteration alteration : alterations) {
      BrokerId broker = alteration.broker();
      try {
        if (repeated.contains(String.valueOf(broker))) {
          throw WireException.invalidRequest("Each resource must appear at most once.");
        }
        Map<String, String> before = BrokerConfigsImage.of(image).configs(broker);
        Map<String, String> after = after(image, alteration);
        policies.requireConfigs(
            PolicyCheck.Resource.BROKER,
            broker == null ? "" : broker.toString(),
            ConfigOperation.keys(alteration.operations()),
            before,
            after);
        room.take(BrokerConfigsImage.bytesOf(before), BrokerConfigsImage.bytesOf(after));
        ConfigDifference.addEvent(
            before,
            after,
            (set, removed) -> new BrokerConfigsChanged(broker, set, removed),
            events);
        results.add(new BrokerConfigResult(broker, ErrorCode.NONE, null));
      } catch (WireException e) {
        results.add(new BrokerConfigResult(broker, e.error(), e.getMessage()));
      }
    }
    RequestLimits.checkEvents(events);
    return new ControllerResult<>(validateOnly ? List.of() : events, results);
  }

  static void checkSize(List<BrokerConfigAlteration> alterations) {
    RequestLimits.checkEntries(alterations);
    RequestLimits.checkText(
        alterations.stream().mapToLong(one -> ConfigOperation.textOf(one.operations())).sum());
  }

  /**
   * The configs of the alteration's broker after it.
   *
   * @throws WireException if it is refused
   */
  Map<String, String> after(ClusterImage image, BrokerConfigAlteration alteration) {
    List<ConfigOperation> operations = alteration.operations();
    ConfigOperation.check(operations);
    List<String> unknown =
        operations.stream()
            .filter(one -> one.type() != OperationType.DELETE)
            .map(ConfigOperation::key)
            .filter(key -> settings.find(key) == null)
            .toList();
    if (!unknown.isEmpty()) {
      throw WireException.invalidRequest(
          "Cannot update these configs dynamically: [%s]"
              .formatted(ClientNames.quoted(", ", unknown)));
    }
    if (alteration.broker() == null) {
      checkForAllBrokers(operations);
    } else {
      checkForOneBroker(operations);
    }
    Map<String, String> after =
        new TreeMap<>(
            alteration.replaceAll()
                ? Map.of()
                : BrokerConfigsImage.of(image).configs(alteration.broker()));
    for (ConfigOperation operation : operations) {
      if (operation.type() == OperationType.DELETE) {
        after.remove(operation.key());
      } else {
        Setting<?> setting = Objects.requireNonNull(settings.find(operation.key()));
        String value = operation.applyTo(list(setting, after.get(setting.name())));
        after.compute(
            setting.name(), (name, before) -> value == null ? null : checkedValue(setting, value));
      }
    }
    String cordoned = after.get(LogSettings.CORDONED_LOG_DIRS.name());
    if (cordoned != null) {
      CordonedLogDirs.check(
          image,
          alteration.broker(),
          LogSettings.CORDONED_LOG_DIRS.read(cordoned, "the cluster's metadata"));
    }
    return after;
  }

  /** Directories differ between brokers. */
  private static void checkForAllBrokers(List<ConfigOperation> operations) {
    String name = LogSettings.CORDONED_LOG_DIRS.name();
    if (operations.stream()
        .anyMatch(one -> one.key().equals(name) && one.type() != OperationType.DELETE)) {
      throw WireException.invalidRequest(
          "Cannot update these configs at default cluster level, broker id must be specified: [%s]"
              .formatted(name));
    }
  }

  private void checkForOneBroker(List<ConfigOperation> operations) {
    List<String> clusterWide =
        operations.stream()
            .filter(one -> one.type() != OperationType.DELETE)
            .map(ConfigOperation::key)
            .filter(key -> Objects.requireNonNull(settings.find(key)).isClusterWide())
            .toList();
    if (!clusterWide.isEmpty()) {
      throw WireException.invalidRequest(
          "Cannot update these configs for one broker: %s. Set them at default cluster level (--broker-defaults)."
              .formatted(clusterWide));
    }
  }

  private static <T> String checkedValue(Setting<T> setting, String value) {
    try {
      return setting.write(setting.read(value, "request"));
    } catch (SettingsException e) {
      throw new WireException(ErrorCode.INVALID_CONFIG, setting.refusal(value));
    }
  }

  /** The elements of a list, which may be the default ones; null for other settings. */
  private static <T> @Nullable String list(Setting<T> setting, @Nullable String present) {
    if (setting.type() != Setting.Type.LIST) {
      return null;
    }
    T defaultValue = setting.defaultValue();
    String byDefault = defaultValue == null ? "" : setting.write(defaultValue);
    return Objects.requireNonNullElse(present, byDefault);
  }
}
