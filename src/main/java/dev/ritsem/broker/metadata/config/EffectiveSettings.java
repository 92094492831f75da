package dev.ritsem.broker.metadata.config;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings of a running broker: those of its start, overridden by the dynamic ones in the
 * cluster's metadata (KIP-226). Returns the same object until a value changes. Thread-safe.
 */
public final class EffectiveSettings implements Supplier<Settings> {
  private static final Logger log = LoggerFactory.getLogger(EffectiveSettings.class);

  private final Settings atStart;
  private final DynamicBrokerSettings dynamic;
  private final ImagePublisher images;
  private final BrokerId self;
  private final Cache published;

  /** Apart from the other one: the controller decides on images that are not published yet. */
  private final Cache decided;

  /** Names of settings without effect that the log has named. */
  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  /** The settings that follow from these configs. */
  private record Known(BrokerConfigsImage configs, Settings settings) {}

  /** The settings for the configs that were last used. */
  private final class Cache {
    private volatile Known known = new Known(BrokerConfigsImage.PART.empty(), atStart);

    Settings of(BrokerConfigsImage configs) {
      Known last = known;
      return last.configs().equals(configs) ? last.settings() : renew(configs);
    }

    Settings renew(BrokerConfigsImage configs) {
      Settings settings = with(configs);
      known = new Known(configs, settings);
      return settings;
    }
  }

  public EffectiveSettings(
      Settings atStart, DynamicBrokerSettings dynamic, ImagePublisher images, BrokerId self) {
    this.atStart = atStart;
    this.dynamic = dynamic;
    this.images = images;
    this.self = self;
    this.published = new Cache();
    this.decided = new Cache();
  }

  @Override
  public Settings get() {
    return published.of(configs());
  }

  /** The settings that follow from an image, which need not be published yet. */
  public Settings in(ClusterImage image) {
    return decided.of(BrokerConfigsImage.of(image));
  }

  /** The settings of the broker's start. */
  public Settings atStart() {
    return atStart;
  }

  /** The settings that the metadata may override. */
  public DynamicBrokerSettings dynamic() {
    return dynamic;
  }

  /** Lets the metadata override settings that only plugins know. */
  public void addForPlugins(Collection<String> names) {
    dynamic.addForPlugins(names);
    published.renew(configs());
  }

  /**
   * The settings that would follow from a change of the metadata.
   *
   * @throws WireException if the controller would refuse the change
   */
  public Settings after(BrokerConfigAlteration change) {
    ClusterImage image = images.current();
    return with(
        BrokerConfigsImage.of(image)
            .with(change.broker(), new BrokerConfigChanges(dynamic).after(image, change)));
  }

  /** The values that the metadata has for this broker, by name. */
  public Map<String, String> ofThisBroker() {
    return configs().configs(self);
  }

  /** The values that the metadata has for all brokers, by name. */
  public Map<String, String> ofAllBrokers() {
    return configs().ofAll();
  }

  /** Calls the listener after each change, on the publishing thread. */
  public void onChange(Runnable listener) {
    AtomicReference<Settings> last = new AtomicReference<>(atStart);
    images.subscribe(image -> {
      Settings now = get();
      if (last.getAndSet(now) != now) {
        listener.run();
      }
    });
  }

  private BrokerConfigsImage configs() {
    return BrokerConfigsImage.of(images.current());
  }

  private Settings with(BrokerConfigsImage configs) {
    Map<String, String> texts = new HashMap<>(configs.ofAll());
    texts.putAll(configs.configs(self));
    Settings settings = atStart;
    for (Map.Entry<String, String> text : texts.entrySet()) {
      Setting<?> setting = dynamic.find(text.getKey());
      if (setting != null && !setting.withoutEffect().isEmpty()) {
        reportOnce(setting);
      } else if (setting != null) {
        settings = with(settings, setting, text.getValue());
      }
    }
    return settings;
  }

  private void reportOnce(Setting<?> setting) {
    if (reported.add(setting.name())) {
      log.info(
          "The dynamic config {} has no effect on this broker: {}",
          setting.name(),
          setting.withoutEffect());
    }
  }

  /** A broker of another version may have accepted what this one does not. */
  private static Settings with(Settings settings, Setting<?> setting, String text) {
    try {
      return settings.overriddenBy(Map.of(setting, text), "the cluster's metadata");
    } catch (SettingsException e) {
      log.warn("{}; the setting has no effect on this broker", e.getMessage());
      return settings;
    }
  }
}
