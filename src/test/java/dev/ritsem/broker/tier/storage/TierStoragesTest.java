package dev.ritsem.broker.tier.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.core.Versioned;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.node.internal.NodeSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;

/** Which storage the settings select, and how plugins run. */
class TierStoragesTest {
  private static final String CLASS_NAME = "remote.log.storage.manager.class.name";

  @TempDir Path directory;

  private static @Nullable RemoteStorageManager open(Map<String, String> settings) {
    return TierStorages.open(
        NodeSettings.of(settings),
        new BrokerId(7),
        ClockAndRandomness.of(SystemClock.INSTANCE, new Random(1)));
  }

  private static RemoteStorageManager plugin(Map<String, String> more) {
    Map<String, String> settings =
        new HashMap<>(
            Map.of(
                "remote.log.storage.system.enable",
                "true",
                CLASS_NAME,
                TestedPlugin.class.getName(),
                "remote.log.storage.manager.class.path",
                TestedPlugin.class.getProtectionDomain().getCodeSource().getLocation().getPath()));
    settings.putAll(more);
    return Objects.requireNonNull(open(settings));
  }

  @Test
  void aDirectoryThatIsNotMountedIsNamed() {
    Path share = directory.resolve("share");

    assertThat(TierStorages.missingDirectory(NodeSettings.of(Map.of("ritsem.tier", "" + share))))
        .hasValueSatisfying(warning -> assertThat(warning).contains(share + " does not exist"));
    assertThat(TierStorages.missingDirectory(NodeSettings.of(Map.of()))).isEmpty();
    assertThat(
            TierStorages.missingDirectory(NodeSettings.of(Map.of("ritsem.tier", "" + directory))))
        .isEmpty();
  }

  @Test
  void withoutTieredStorageThereIsNone() {
    assertThat(open(Map.of())).isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          remote.log.storage.system.enable=true | set ritsem.tier to s3://BUCKET/PREFIX or to a directory
          ritsem.tier=/tier;remote.log.storage.manager.class.name=a.B | set only one
          ritsem.tier=s3://BUCKET | lowercase letters
          ritsem.tier=s3:// | must have the form s3://BUCKET/PREFIX
          ritsem.tier=s3://bucket;ritsem.tier.s3.access.key.id=me | must be set together
          ritsem.tier=pom.xml | 'pom.xml' is a file
          remote.log.storage.system.enable=true;remote.log.storage.manager.class.name=a.B | class a.B not found
          remote.log.storage.system.enable=true;remote.log.storage.manager.class.name=java.lang.Object | cannot be used
          remote.log.storage.system.enable=true;remote.log.storage.manager.class.name=a.B;remote.log.storage.manager.class.path=/none/* | '/none/*' cannot be read
          """)
  void settingsThatSelectNoStorageAreExplained(String assignments, String explanation) {
    Map<String, String> settings = new HashMap<>();
    for (String assignment : assignments.split(";", -1)) {
      String[] parts = assignment.split("=", 2);
      settings.put(parts[0], parts[1]);
    }

    assertThatThrownBy(() -> open(settings))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining(explanation);
  }

  @Test
  void aPluginHasItsOwnClassesAndItsSettings() throws Exception {
    RemoteStorageManager storage = plugin(Map.of("rsm.config.root", "/x", "other", "y"));
    CopiedSegment segment = CopiedSegment.write(directory, "orders", 0, 1, false);

    segment.copyTo(storage);

    assertThat(segment.metadata().customMetadata().orElseThrow().value())
        .asString(StandardCharsets.UTF_8)
        .contains("broker.id=7", "root=/x", "own classes: true")
        .doesNotContain("other");
  }

  /** As a plugin it has only the node's own classes, and the libraries of Apache Kafka. */
  @ParameterizedTest
  @ValueSource(strings = {"s3://bucket/prefix", "/tier"})
  void apacheKafkaCanLoadTheStorage(String tier) throws Exception {
    List<URL> classPath = new ArrayList<>();
    for (Class<?> one :
        List.of(
            SegmentStorage.class,
            Uuid.class,
            RemoteStorageManager.class,
            Logger.class,
            ObjectMapper.class,
            Versioned.class,
            JsonCreator.class)) {
      classPath.add(one.getProtectionDomain().getCodeSource().getLocation());
    }
    try (URLClassLoader kafka =
        new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Object storage =
          kafka.loadClass(SegmentStorage.class.getName()).getConstructor().newInstance();

      storage
          .getClass()
          .getMethod("configure", Map.class)
          .invoke(
              storage,
              Map.of(
                  "broker.id",
                  1,
                  "ritsem.tier",
                  tier,
                  "ritsem.tier.s3.access.key.id",
                  "me",
                  "ritsem.tier.s3.secret.access.key",
                  "secret"));

      storage.getClass().getMethod("close").invoke(storage);
    }
  }

  @Test
  void aPluginThatRefusesItsSettingsIsExplained() {
    assertThatThrownBy(() -> plugin(Map.of("rsm.config.refused", "1")))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining(CLASS_NAME)
        .hasMessageContaining("refused is not allowed");
  }

  @Test
  void whateverFailsInAPluginIsAnErrorOfTheStorage() throws Exception {
    RemoteStorageManager storage = plugin(Map.of());
    CopiedSegment segment = CopiedSegment.write(directory, "orders", 0, 1, false);

    assertThatThrownBy(() -> storage.deleteLogSegmentData(segment.metadata()))
        .isInstanceOf(RemoteStorageException.class)
        .hasRootCauseInstanceOf(NoClassDefFoundError.class);
    assertThatThrownBy(() -> storage.fetchIndex(segment.metadata(), IndexType.OFFSET))
        .isInstanceOf(RemoteResourceNotFoundException.class);
    try (InputStream in = storage.fetchLogSegment(segment.metadata(), 0)) {
      assertThatThrownBy(in::read).isInstanceOf(IOException.class);
    }
    assertThatNoException().isThrownBy(storage::close);
  }

  @ParameterizedTest
  @CsvSource({
    "s3://b-1,, eu-west-1,, https://b-1.s3.eu-west-1.amazonaws.com/o",
    "s3://b-1/,, us-east-1,, https://b-1.s3.us-east-1.amazonaws.com/o",
    "s3://b.1/a b//c+/,, us-east-1,, https://s3.us-east-1.amazonaws.com/b.1/a%20b/c%2B/o",
    "s3://b-1/a, http://minio:9000/, us-east-1,, http://minio:9000/b-1/a/o",
    "s3://b-1/a, http://minio:9000, us-east-1, false, http://b-1.minio:9000/a/o"
  })
  void objectsOfABucketHaveAnAddress(
      String tier, String endpoint, String region, String pathStyle, String address) {
    Map<String, String> settings = new HashMap<>(Map.of("ritsem.tier", tier));
    if (endpoint != null) {
      settings.put("ritsem.tier.s3.endpoint", endpoint);
    }
    if (pathStyle != null) {
      settings.put("ritsem.tier.s3.path.style", pathStyle);
    }

    assertThat(S3Bucket.of(NodeSettings.of(settings), Map.of("AWS_REGION", region)).object("o"))
        .hasToString(address);
  }

  @Test
  void keysComeFromSettingsThenTheEnvironmentThenTheSharedFile() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("credentials"),
            """
            [default]
            aws_access_key_id = a
            aws_secret_access_key = b
            [profile-2]
            # comment
            aws_access_key_id=file
            aws_secret_access_key = with=equals
            aws_session_token = token
            """);
    Map<String, String> environment =
        new HashMap<>(
            Map.of("AWS_SHARED_CREDENTIALS_FILE", file.toString(), "AWS_PROFILE", "profile-2"));

    assertThat(keys(Map.of(), environment))
        .isEqualTo(new S3Credentials.Keys("file", "with=equals", "token"));
    environment.putAll(Map.of("AWS_ACCESS_KEY_ID", "env\n", "AWS_SECRET_ACCESS_KEY", "c\n"));
    assertThat(keys(Map.of(), environment)).isEqualTo(new S3Credentials.Keys("env", "c", ""));
    Map<String, String> settings =
        Map.of("ritsem.tier.s3.access.key.id", "set", "ritsem.tier.s3.secret.access.key", "d");
    assertThat(keys(settings, environment)).isEqualTo(new S3Credentials.Keys("set", "d", ""));
    assertThatThrownBy(() ->
            keys(
                Map.of(),
                Map.of(
                    "AWS_SHARED_CREDENTIALS_FILE", "/none", "AWS_EC2_METADATA_DISABLED", "true")))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("No S3 credentials found");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  @DisabledIfEnvironmentVariable(named = "AWS_ACCESS_KEY_ID", matches = ".+")
  void theAwsSdkFindsTheKeysOfACredentialProcess(@TempDir Path home) throws Exception {
    Path output =
        Files.writeString(
            home.resolve("keys.json"),
            "{\"Version\": 1, \"AccessKeyId\": \"a\", \"SecretAccessKey\": \"b\", \"SessionToken\": \"c\"}");
    Path config =
        Files.writeString(home.resolve("config"), "[default]\ncredential_process = cat " + output);
    System.setProperty("aws.configFile", config.toString());
    System.setProperty("aws.sharedCredentialsFile", home.resolve("none").toString());
    try {
      assertThat(keys(Map.of("ritsem.tier.s3.aws.sdk.credentials", "true"), Map.of()))
          .isEqualTo(new S3Credentials.Keys("a", "b", "c"));
    } finally {
      System.clearProperty("aws.configFile");
      System.clearProperty("aws.sharedCredentialsFile");
    }
  }

  @Test
  void theAwsSdkAndAnAccessKeyExcludeEachOther() {
    Map<String, String> settings =
        Map.of(
            "ritsem.tier.s3.aws.sdk.credentials",
            "true",
            "ritsem.tier.s3.access.key.id",
            "a",
            "ritsem.tier.s3.secret.access.key",
            "b");

    assertThatThrownBy(() -> keys(settings, Map.of())).hasMessageContaining("not both");
  }

  private static S3Credentials.Keys keys(
      Map<String, String> settings, Map<String, String> environment) throws Exception {
    AwsRole role = new AwsRole(environment, "eu-west-1", SystemClock.INSTANCE);
    return new S3Credentials(NodeSettings.of(settings), environment, role).keys();
  }
}
