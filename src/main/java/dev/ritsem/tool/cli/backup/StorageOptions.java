package dev.ritsem.tool.cli.backup;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.base.file.PrivateFiles;
import dev.ritsem.broker.backup.BackupArchive;
import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.broker.tier.storage.S3Settings;
import dev.ritsem.broker.tier.storage.TierStorages;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.ToolLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How to reach the bucket or the directory of a backup. */
final class StorageOptions {
  private static final String S3 = "s3://";

  @Option(
      names = "--storage-config",
      paramLabel = "FILE",
      description =
          "A file with ritsem.tier.s3.* settings, such as the endpoint. Without keys in it, the credentials come from the usual AWS sources.")
  private @Nullable Path config;

  /** The one spelling of a location, under which its cluster knows it. */
  static String canonical(String location) {
    if (location.startsWith(S3)) {
      return location.replaceAll("/+$", "");
    }
    if (location.contains("://")) {
      throw new ToolException(
          ExitCode.USAGE, "'%s' is neither s3://BUCKET/PREFIX nor a directory".formatted(location));
    }
    return Path.of(location).toAbsolutePath().normalize().toString();
  }

  BackupArchive open(String given, BackupThreads threads) {
    ToolLog.reduce();
    String location = canonical(given);
    return new BackupArchive(TierStorages.at(location, settings(), threads.sources()), location);
  }

  /** The same for writing. A directory gets password hashes, so it is closed to other users. */
  BackupArchive openPrivate(String given, BackupThreads threads) {
    if (!given.startsWith(S3)) {
      Path directory = Path.of(canonical(given));
      if (!Files.isDirectory(directory)) {
        throw new ToolException(
            ExitCode.FAILED, "%s is not a directory: mount or create it".formatted(directory));
      }
      PrivateFiles.closeToOthers(directory);
    }
    return open(given, threads);
  }

  private Settings settings() {
    if (config == null) {
      return Settings.defaults();
    }
    return new SettingsLoader(
            new SettingsCatalogue(
                List.of(new SettingsCatalogue.Section("S3", "", S3Settings.all()))))
        .file(config)
        .load()
        .settings();
  }
}
