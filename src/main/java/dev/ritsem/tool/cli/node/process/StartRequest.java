package dev.ritsem.tool.cli.node.process;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.broker.server.SocketServerSettings;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.tool.cli.connection.SecureFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The options of a start.
 *
 * @param config the settings file, or null for conf/ritsem.conf beside the launcher
 * @param secure the directory made by {@code secure init}, or null for a node without security
 * @param assignments key=value, which override the files
 * @param daemon whether to run in the background and return once the node serves
 * @param logFile the log file, or null for standard error
 */
public record StartRequest(
    @Nullable Path config,
    @Nullable Path secure,
    List<String> assignments,
    boolean daemon,
    @Nullable Path logFile) {
  static final String COMMAND = "start";

  /** The project directory; set by the launcher script. */
  private static final String HOME = "ritsem.home";

  private static final String SECURE = "--secure";

  private static final String LISTENERS = "listeners";

  public StartRequest {
    assignments = List.copyOf(assignments);
  }

  /**
   * Parses a simple command line without picocli, whose many classes would delay the start and add
   * to the memory of the node.
   *
   * @return empty if picocli must parse it, also for help and errors
   */
  public static Optional<StartRequest> readPlain(String... arguments) {
    if (arguments.length == 0 || !arguments[0].equals(COMMAND)) {
      return Optional.empty();
    }
    Path config = null;
    Path secure = null;
    Path logFile = null;
    List<String> assignments = new ArrayList<>();
    for (int i = 1; i < arguments.length; i += 2) {
      if (i + 1 == arguments.length || arguments[i + 1].startsWith("--")) {
        return Optional.empty();
      }
      String value = arguments[i + 1];
      switch (arguments[i]) {
        case "--config" -> config = Path.of(value);
        case SECURE -> secure = Path.of(value);
        case "--set" -> assignments.add(value);
        case "--port" -> assignments.add(listenOn(value));
        case "--data" -> assignments.add(keepDataIn(value));
        case "--tier" -> assignments.add(tierIn(value));
        case "--log-file" -> logFile = Path.of(value);
        default -> {
          return Optional.empty();
        }
      }
    }
    return Optional.of(new StartRequest(config, secure, assignments, false, logFile));
  }

  /** The setting for {@code --port}. */
  static String listenOn(String port) {
    return "listeners=PLAINTEXT://localhost:" + port;
  }

  /** The setting for {@code --data}. */
  static String keepDataIn(String directory) {
    return "log.dirs=" + directory;
  }

  /** The setting for {@code --tier}. */
  static String tierIn(String storage) {
    return "ritsem.tier=" + storage;
  }

  /**
   * Reads the settings.
   *
   * @throws dev.ritsem.base.config.SettingsException if a file or a value cannot be used
   */
  SettingsLoader.Loaded load() {
    SettingsLoader loader = NodeSettings.loader();
    Path file = config == null ? defaultConfig() : config;
    if (file != null) {
      loader.file(file);
    }
    if (secure != null) {
      SecureFiles files = SecureFiles.existing(secure);
      loader
          .file(files.nodeSettings())
          .value("ssl.keystore.location", files.nodeKey().toString(), SECURE)
          .value("ssl.truststore.location", files.authority().toString(), SECURE);
    }
    assignments.forEach(loader::assignment);
    SettingsLoader.Loaded loaded = loader.load();
    if (secure == null) {
      return loaded;
    }
    for (String name : List.of(LISTENERS, "advertised.listeners")) {
      secured(loaded.settings(), name).ifPresent(value -> loader.value(name, value, SECURE));
    }
    requireSecureControllers(loaded.settings());
    return loader.load();
  }

  /** The settings of this start with another data directory. */
  public Settings settingsWithData(Path directory) {
    List<String> all = new ArrayList<>(assignments);
    all.add(keepDataIn(directory.toString()));
    return new StartRequest(config, secure, all, daemon, logFile).load().settings();
  }

  /** Anyone who reaches a plaintext controller listener can act as a node. */
  private static void requireSecureControllers(Settings settings) {
    SocketServerSettings.controllerProtocols(settings).entrySet().stream()
        .findFirst()
        .filter(listener -> listener.getValue().equals("PLAINTEXT"))
        .ifPresent(listener -> {
          throw new SettingsException(
              "%s cannot protect the plaintext controller listener %s. Set %2$s:SSL in listener.security.protocol.map"
                  .formatted(SECURE, listener.getKey()));
        });
  }

  /** The listeners of a setting, with SASL_SSL in the place of PLAINTEXT. */
  private static Optional<String> secured(Settings settings, String name) {
    return NodeSettings.catalogue()
        .find(name)
        .map(setting -> write(settings, setting).replace("PLAINTEXT://", "SASL_SSL://"))
        .filter(text -> !text.isEmpty());
  }

  private static <T> String write(Settings settings, Setting<T> setting) {
    return setting.write(settings.get(setting));
  }

  /** What clients on this machine need to reach the node; null if they need nothing. */
  @Nullable Path clientSettings() {
    return secure == null
        ? null
        : new SecureFiles(secure).clientSettings().toAbsolutePath().normalize();
  }

  /** The command line of the same start in the foreground, with its log in a file. */
  List<String> foreground(Path log) {
    List<String> command = new ArrayList<>(List.of(COMMAND));
    if (config != null) {
      command.addAll(List.of("--config", config.toString()));
    }
    if (secure != null) {
      command.addAll(List.of(SECURE, secure.toString()));
    }
    for (String assignment : assignments) {
      command.addAll(List.of("--set", assignment));
    }
    command.addAll(List.of("--log-file", log.toString()));
    return command;
  }

  private static @Nullable Path defaultConfig() {
    String home = System.getProperty(HOME);
    if (home == null) {
      return null;
    }
    Path file = Path.of(home, "conf", "ritsem.conf");
    return Files.isRegularFile(file) ? file : null;
  }
}
