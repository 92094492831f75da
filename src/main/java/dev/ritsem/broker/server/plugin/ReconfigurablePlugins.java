package dev.ritsem.broker.server.plugin;

import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.CoalescedTask;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.metadata.config.BrokerConfigAlteration;
import dev.ritsem.broker.metadata.config.EffectiveSettings;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Reconfigurable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The plugins of a node that take changed settings while it runs, because they implement Kafka's
 * {@link Reconfigurable} (KIP-226). Their own settings become dynamic broker settings. Thread-safe.
 */
public final class ReconfigurablePlugins {
  private static final Logger log = LoggerFactory.getLogger(ReconfigurablePlugins.class);

  private final EffectiveSettings settings;
  private final SettingsCatalogue catalogue;
  private final List<Reconfigurable> plugins = new CopyOnWriteArrayList<>();

  /** The settings that each plugin has, unless they are those of the start. Guarded by this. */
  private final IdentityHashMap<Reconfigurable, Settings> known = new IdentityHashMap<>();

  /**
   * @param catalogue the settings that the node itself declares
   * @param blocking calls the plugins after a change
   */
  public ReconfigurablePlugins(
      EffectiveSettings settings, SettingsCatalogue catalogue, Executor blocking) {
    this.settings = settings;
    this.catalogue = catalogue;
    settings.onChange(new CoalescedTask(blocking, this::update)::request);
  }

  /**
   * Adds a plugin that was configured with the settings of the node's start. Has no effect if it
   * does not take changes.
   *
   * @throws SettingsException if it asks for a setting that cannot change while the node runs
   */
  public void add(Object plugin) {
    if (!(plugin instanceof Reconfigurable reconfigurable)) {
      return;
    }
    List<String> fixed =
        reconfigurable.reconfigurableConfigs().stream()
            .filter(name -> !catalogue.find(name).map(Setting::isDynamic).orElse(true))
            .sorted()
            .toList();
    if (!fixed.isEmpty()) {
      throw new SettingsException(
          "%s cannot be reconfigured for %s: changing these settings requires a restart"
              .formatted(plugin.getClass().getName(), String.join(", ", fixed)));
    }
    settings.addForPlugins(reconfigurable.reconfigurableConfigs());
    plugins.add(reconfigurable);
    update();
  }

  /**
   * Asks the plugins whether they accept a change.
   *
   * @throws WireException with the reason if one of them does not, or if the controller would
   *     refuse the change
   */
  // A plugin may refuse with any exception.
  public void check(BrokerConfigAlteration change) {
    if (plugins.isEmpty()) {
      return;
    }
    Settings next = settings.after(change);
    for (Reconfigurable plugin : plugins) {
      if (isConcerned(plugin, settings.get(), next)) {
        try {
          plugin.validateReconfiguration(new HashMap<>(next.originals()));
        } catch (RuntimeException e) {
          throw WireException.invalidRequest(
              "%s rejected the change: %s".formatted(plugin.getClass().getName(), e.getMessage()));
        }
      }
    }
  }

  // A failure in a plugin must not keep the change from the others.
  private synchronized void update() {
    Settings now = settings.get();
    for (Reconfigurable plugin : plugins) {
      Settings before = Objects.requireNonNullElse(known.put(plugin, now), settings.atStart());
      if (isConcerned(plugin, before, now)) {
        Map<String, String> all = now.originals();
        try {
          plugin.validateReconfiguration(new HashMap<>(all));
          plugin.reconfigure(new HashMap<>(all));
          log.info("Reconfigured {}", plugin.getClass().getName());
        } catch (RuntimeException e) {
          log.error(
              "{} rejected the new settings and keeps the previous settings",
              plugin.getClass().getName(),
              e);
        }
      }
    }
  }

  private static boolean isConcerned(Reconfigurable plugin, Settings before, Settings after) {
    return plugin.reconfigurableConfigs().stream()
        .anyMatch(
            name -> !Objects.equals(before.originals().get(name), after.originals().get(name)));
  }
}
