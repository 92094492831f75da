package dev.ritsem.multijvm;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.tier.storage.StorageContract;
import dev.ritsem.broker.tier.storage.TierStorages;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Storage backends of other projects do for segments what the node's own storage backends do. */
@Tag("nightly")
class TierStoragesIT {
  private static final Duration START_LIMIT = Duration.ofMinutes(2);

  private static RemoteStorageManager open(Map<String, String> settings) {
    return Objects.requireNonNull(
        TierStorages.open(
            NodeSettings.of(settings),
            new BrokerId(1),
            ClockAndRandomness.of(SystemClock.INSTANCE, new Random())));
  }

  /** The storage for S3, with a server that Adobe wrote. */
  @Nested
  class S3MockTest extends StorageContract {
    private static final int PORT = FreePorts.next();
    private static final String ENDPOINT = "http://127.0.0.1:" + PORT;

    @SuppressWarnings("NullAway.Init")
    private static RunningProgram server;

    @BeforeAll
    static void startServer() {
      server =
          ExternalProgram.of("s3mock-4.9.1")
              .startProgram(
                  "com.adobe.testing.s3mock.S3MockApplication",
                  "--server.address=127.0.0.1",
                  "--server.port=" + FreePorts.next(),
                  "--com.adobe.testing.s3mock.http-port=" + PORT);
      Deadline.in(START_LIMIT).await("it has a bucket", S3MockTest::createBucket, server::said);
    }

    private static boolean createBucket() throws IOException, InterruptedException {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(ENDPOINT + "/segments"))
              .PUT(BodyPublishers.noBody())
              .build();
      return HttpClient.newHttpClient().send(request, BodyHandlers.discarding()).statusCode()
          == 200;
    }

    @AfterAll
    static void stopServer() {
      server.kill();
    }

    @Override
    protected RemoteStorageManager open() {
      return TierStoragesIT.open(
          Map.of(
              "ritsem.tier",
              "s3://segments/kafka",
              "ritsem.tier.s3.endpoint",
              ENDPOINT,
              "ritsem.tier.s3.access.key.id",
              "any",
              "ritsem.tier.s3.secret.access.key",
              "any"));
    }
  }

  /** Aiven's plugin, with its objects in a directory. */
  @Nested
  class AivenTest extends StorageContract {
    @Override
    protected RemoteStorageManager open() throws IOException {
      return TierStoragesIT.open(
          Map.of(
              "remote.log.storage.system.enable",
              "true",
              "remote.log.storage.manager.class.name",
              "io.aiven.kafka.tieredstorage.RemoteStorageManager",
              "remote.log.storage.manager.class.path",
              ExternalProgram.of("aiven-tiered-storage-1.0.0").classPath(),
              "rsm.config.storage.backend.class",
              "io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage",
              "rsm.config.storage.root",
              Files.createDirectories(directory.resolve("tier")).toString(),
              "rsm.config.chunk.size",
              "1048576"));
    }
  }

  /** The storage with which Apache Kafka tests itself. */
  @Nested
  class LocalTieredStorageTest extends StorageContract {
    @Override
    protected RemoteStorageManager open() {
      return TierStoragesIT.open(
          Map.of(
              "remote.log.storage.system.enable",
              "true",
              "remote.log.storage.manager.class.name",
              "org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
              "remote.log.storage.manager.class.path",
              ExternalProgram.of("kafka-storage-4.3.1").classPath(),
              "rsm.config.dir",
              directory.resolve("tier").toString()));
    }

    @Override
    protected boolean isForProduction() {
      return false;
    }
  }
}
