package dev.ritsem.broker.tier.storage;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;

/**
 * A plugin for Kafka's tiered storage, with classes of its own. Its calls see its class loader as
 * that of their thread, and whatever fails in them is a {@link RemoteStorageException}.
 *
 * @param <T> the interface of Kafka that it implements
 */
public final class KafkaPlugin<T extends Configurable & Closeable> {
  private final T plugin;
  private final ClassLoader loader;

  /**
   * @param loader of the plugin's classes
   */
  public KafkaPlugin(T plugin, ClassLoader loader) {
    this.plugin = plugin;
    this.loader = loader;
  }

  /** The name of its class. */
  public String name() {
    return plugin.getClass().getName();
  }

  /** A call of a plugin. */
  public interface Call<T, R> {
    R of(T plugin) throws Exception;
  }

  /**
   * Makes the plugin that a setting names.
   *
   * @param classPath the setting with the place of its classes; without a value they are in the
   *     node's class path
   * @param configs for the plugin
   * @throws SettingsException if it cannot be used
   */
  public static <T extends Configurable & Closeable> KafkaPlugin<T> load(
      Class<T> type,
      Settings settings,
      Setting<String> className,
      Setting<String> classPath,
      Map<String, ?> configs) {
    String name = settings.get(className);
    String path = settings.optional(classPath).orElse("");
    try {
      ClassLoader loader =
          path.isBlank() ? KafkaPlugin.class.getClassLoader() : PluginClassLoader.of(path);
      KafkaPlugin<T> plugin =
          new KafkaPlugin<>(
              in(
                  loader,
                  () ->
                      type.cast(
                          Class.forName(name, true, loader)
                              .getDeclaredConstructor()
                              .newInstance())),
              loader);
      plugin.call(made -> {
        made.configure(configs);
        return true;
      });
      return plugin;
    } catch (ClassNotFoundException e) {
      throw new SettingsException(
          "%s: class %s not found; %s = '%s' must include its jar files"
              .formatted(className, name, classPath, path),
          e);
    } catch (IOException e) {
      throw new SettingsException("%s = '%s' cannot be read: %s".formatted(classPath, path, e), e);
    } catch (Exception | LinkageError e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new SettingsException("%s: %s cannot be used: %s".formatted(className, name, cause), e);
    }
  }

  /**
   * The settings for a plugin, as Kafka passes them: those with its prefix, without it, and the id
   * of this node.
   */
  public static Map<String, Object> configs(Settings settings, String prefix, BrokerId self) {
    Map<String, Object> configs = new HashMap<>();
    settings
        .originals()
        .forEach((name, value) -> {
          if (name.startsWith(prefix)) {
            configs.put(name.substring(prefix.length()), value);
          }
        });
    configs.put("broker.id", self.value());
    return configs;
  }

  /**
   * Calls the plugin.
   *
   * @throws RemoteStorageException of the plugin, or for any other failure of it
   */
  // A plugin may fail in any way, which must not harm the node.
  public <R> R call(Call<T, R> call) throws RemoteStorageException {
    try {
      R result = in(loader, () -> call.of(plugin));
      if (result == null) {
        throw new RemoteStorageException(plugin.getClass().getName() + " returned null");
      }
      return result;
    } catch (RemoteStorageException e) {
      throw e;
    } catch (Throwable e) {
      HeapExhaustion.report(e);
      throw new RemoteStorageException(plugin.getClass().getName() + " failed: " + e, e);
    }
  }

  private interface Step<R> {
    R run() throws Exception;
  }

  private static <R> R in(ClassLoader loader, Step<R> step) throws Exception {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      return step.run();
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
