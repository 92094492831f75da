package dev.ritsem.broker.tier.storage;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.tier.config.TierSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the storage that the settings of a node select. */
public final class TierStorages {
  private static final Logger logger = LoggerFactory.getLogger("Tiered storage");

  private static final long RETRY_MS = 200;
  private static final long RETRY_MS_MAX = 5_000;
  private static final Duration IDLE_LIMIT = Duration.ofSeconds(30);

  private TierStorages() {}

  /**
   * The storage of a node; null without tiered storage. It receives no requests yet: a node also
   * starts while its storage is away.
   *
   * @throws SettingsException if the settings select no storage, or one that cannot be used
   */
  public static @Nullable RemoteStorageManager open(
      Settings settings, BrokerId self, ClockAndRandomness sources) {
    if (!TierSettings.isEnabled(settings)) {
      return null;
    }
    String tier = settings.get(TierSettings.TIER);
    boolean plugin = settings.isGiven(TierSettings.STORAGE_CLASS_NAME);
    if (plugin != tier.isEmpty()) {
      throw new SettingsException(
          plugin
              ? "%s and %s both specify a storage backend: set only one"
                  .formatted(TierSettings.TIER, TierSettings.STORAGE_CLASS_NAME)
              : "%s is true, but no storage backend is configured: set %s to s3://BUCKET/PREFIX or to a directory"
                  .formatted(TierSettings.SYSTEM_ENABLE, TierSettings.TIER));
    }
    if (plugin) {
      return new PluginStorage(
          KafkaPlugin.load(
              RemoteStorageManager.class,
              settings,
              TierSettings.STORAGE_CLASS_NAME,
              TierSettings.STORAGE_CLASS_PATH,
              KafkaPlugin.configs(settings, settings.get(TierSettings.STORAGE_PREFIX), self)));
    }
    return new SegmentStorage(NioDisk.INSTANCE, store(settings, sources));
  }

  /** Where {@link TierSettings#TIER} is. */
  static ObjectStore store(Settings settings, ClockAndRandomness sources) {
    String tier = settings.get(TierSettings.TIER);
    return tier.startsWith(TierSettings.S3_SCHEME)
        ? bucket(settings, System.getenv(), sources)
        : new DirectoryStore(NioDisk.INSTANCE, directory(tier), sources.ids());
  }

  /**
   * The objects in a bucket or a directory, for other uses than tiered storage.
   *
   * @param location {@code s3://BUCKET/PREFIX}, or a path
   * @param settings those of {@link S3Settings}
   * @throws SettingsException if the address is malformed
   */
  public static ObjectStore at(String location, Settings settings, ClockAndRandomness sources) {
    if (!location.startsWith(TierSettings.S3_SCHEME)) {
      return new DirectoryStore(NioDisk.INSTANCE, Path.of(location), sources.ids());
    }
    S3Bucket bucket = S3Bucket.at("the location", location, settings, System.getenv());
    return s3(bucket, credentials(bucket, settings, System.getenv(), sources), sources);
  }

  /** What a user should know who starts a node while the directory for segments is not there. */
  public static Optional<String> missingDirectory(Settings settings) {
    String tier = settings.get(TierSettings.TIER);
    return tier.isEmpty() || tier.startsWith(TierSettings.S3_SCHEME) || Files.exists(Path.of(tier))
        ? Optional.empty()
        : Optional.of(missing(Path.of(tier)));
  }

  private static String missing(Path directory) {
    return "%s = %s does not exist: no segments are uploaded until it is mounted or created"
        .formatted(TierSettings.TIER, directory.toAbsolutePath());
  }

  private static Path directory(String tier) {
    Path directory;
    try {
      directory = Path.of(tier);
    } catch (InvalidPathException e) {
      throw new SettingsException(
          "%s = '%s' is not a valid path: %s".formatted(TierSettings.TIER, tier, e.getReason()), e);
    }
    if (!Files.exists(directory)) {
      logger.warn(missing(directory));
    } else if (!Files.isDirectory(directory)) {
      throw new SettingsException(
          "%s = '%s' is a file, but must be a directory".formatted(TierSettings.TIER, tier));
    }
    return directory;
  }

  private static ObjectStore bucket(
      Settings settings, Map<String, String> environment, ClockAndRandomness sources) {
    S3Bucket bucket = S3Bucket.of(settings, environment);
    S3Credentials credentials = credentials(bucket, settings, environment, sources);
    try {
      logger.info("Storing segments at {} with access key {}", bucket.uri(), credentials.keys());
    } catch (IOException e) {
      logger.warn(
          "Cannot store segments at {} until credentials are available: {}",
          bucket.uri(),
          e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SettingsException(
          "interrupted while waiting for credentials for " + bucket.uri(), e);
    }
    return s3(bucket, credentials, sources);
  }

  private static S3Credentials credentials(
      S3Bucket bucket,
      Settings settings,
      Map<String, String> environment,
      ClockAndRandomness sources) {
    return new S3Credentials(
        settings, environment, new AwsRole(environment, bucket.region(), sources.clock()));
  }

  private static ObjectStore s3(
      S3Bucket bucket, S3Credentials credentials, ClockAndRandomness sources) {
    return new S3Store(
        bucket,
        new S3Client(
            bucket,
            credentials,
            sources.clock(),
            new Backoff(RETRY_MS, RETRY_MS_MAX, sources.random()),
            IDLE_LIMIT),
        sources.clock(),
        S3Store.PART_BYTES);
  }
}
