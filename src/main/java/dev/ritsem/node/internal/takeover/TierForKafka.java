package dev.ritsem.node.internal.takeover;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.server.SocketServerSettings;
import dev.ritsem.broker.tier.config.TierSettings;
import dev.ritsem.broker.tier.storage.S3Settings;
import dev.ritsem.broker.tier.storage.SegmentStorage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** With which settings Apache Kafka finds the remote records of a released cluster. */
final class TierForKafka {
  private static final String METADATA_LISTENER = "remote.log.metadata.manager.listener.name";

  private TierForKafka() {}

  /** What Kafka needs besides the node's settings: the storage, as a plugin. */
  static List<String> missingSettings(Settings settings) {
    List<String> missing = new ArrayList<>();
    if (!TierSettings.isEnabled(settings)) {
      return missing;
    }
    if (!settings.get(TierSettings.TIER).isEmpty()) {
      missing.add(TierSettings.SYSTEM_ENABLE + "=true");
      missing.add(TierSettings.STORAGE_CLASS_NAME + "=" + SegmentStorage.class.getName());
      missing.add(TierSettings.STORAGE_CLASS_PATH + "=" + ownClasses());
      String prefix = settings.get(TierSettings.STORAGE_PREFIX);
      missing.add(prefix + TierSettings.TIER + "=" + settings.get(TierSettings.TIER));
      for (Setting<?> setting : S3Settings.all()) {
        if (settings.isGiven(setting)) {
          String value = settings.originals().get(setting.name());
          missing.add(
              prefix + setting + "=" + (setting.type() == Setting.Type.PASSWORD ? "…" : value));
        }
      }
    }
    if (!settings.originals().containsKey(METADATA_LISTENER)) {
      missing.add(
          "%s=%s"
              .formatted(
                  METADATA_LISTENER, SocketServerSettings.of(settings).listeners().get(0).name()));
    }
    return missing;
  }

  private static Path ownClasses() {
    return Path.of(
        SegmentStorage.class.getProtectionDomain().getCodeSource().getLocation().getPath());
  }
}
