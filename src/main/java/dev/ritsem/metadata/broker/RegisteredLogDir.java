package dev.ritsem.metadata.broker;

import dev.ritsem.config.Settings;
import dev.ritsem.log.config.LogSettings;
import java.nio.file.Path;
import java.util.List;

/**
 * A log directory in the registration of its broker.
 *
 * @param path absolute
 * @param cordoned whether the broker's own settings keep new replicas out of it (KIP-1066)
 */
public record RegisteredLogDir(String path, boolean cordoned) {
  /** The directories of a broker with these settings. */
  public static List<RegisteredLogDir> of(List<Path> directories, Settings settings) {
    return directories.stream()
        .map(
            directory ->
                new RegisteredLogDir(
                    directory.toAbsolutePath().toString(),
                    LogSettings.isCordoned(settings, directory)))
        .toList();
  }
}
