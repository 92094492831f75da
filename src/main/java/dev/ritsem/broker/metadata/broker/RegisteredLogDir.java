package dev.ritsem.broker.metadata.broker;

import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.directory.LogDirectory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A log directory in the registration of its broker.
 *
 * @param path absolute
 * @param cordoned whether the broker's own settings keep new replicas out of it (KIP-1066)
 * @param id from its {@code meta.properties}; null if it is offline, or not known
 */
public record RegisteredLogDir(String path, boolean cordoned, @Nullable String id) {
  /**
   * The directories of a broker with these settings.
   *
   * @param opened those that are not offline
   */
  public static List<RegisteredLogDir> of(
      List<Path> directories, List<LogDirectory> opened, Settings settings) {
    Map<Path, String> ids =
        opened.stream().collect(Collectors.toMap(LogDirectory::path, LogDirectory::directoryId));
    return directories.stream()
        .map(directory ->
            new RegisteredLogDir(
                directory.toAbsolutePath().toString(),
                LogSettings.isCordoned(settings, directory),
                ids.get(directory)))
        .toList();
  }
}
