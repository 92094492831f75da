package dev.ritsem.broker.tier.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.Background;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RetriableRemoteStorageException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Segments in S3: all that a storage does, and what it makes of a server that fails. */
@Tag("pre-merge")
class S3StorageTest extends StorageContract {
  /** Larger segments are uploaded in parts. */
  private static final int PART_BYTES = 1_000_000;

  private final S3InMemory s3;
  private final CountDownLatch end = new CountDownLatch(1);

  S3StorageTest() throws IOException {
    s3 = new S3InMemory();
  }

  @Override
  protected RemoteStorageManager open() {
    return open(Duration.ofSeconds(20));
  }

  private RemoteStorageManager open(Duration idleLimit) {
    Settings settings =
        NodeSettings.of(
            Map.of(
                "ritsem.tier", "s3://segments/kafka",
                "ritsem.tier.s3.endpoint", s3.endpoint(),
                "ritsem.tier.s3.access.key.id", "test",
                "ritsem.tier.s3.secret.access.key", "test"));
    S3Bucket bucket = S3Bucket.of(settings, Map.of());
    return new SegmentStorage(
        NioDisk.INSTANCE,
        new S3Store(
            bucket,
            new S3Client(
                bucket,
                new S3Credentials(
                    settings,
                    Map.of(),
                    new AwsRole(Map.of(), bucket.region(), SystemClock.INSTANCE)),
                SystemClock.INSTANCE,
                new Backoff(1, 1, new Random(1)),
                idleLimit),
            SystemClock.INSTANCE,
            PART_BYTES));
  }

  @AfterEach
  void stop() {
    end.countDown();
    s3.close();
  }

  private CopiedSegment segment(int bytes) throws IOException {
    return CopiedSegment.write(directory, "orders", 0, bytes, true);
  }

  private static byte[] readAll(RemoteStorageManager storage, CopiedSegment segment)
      throws Exception {
    try (InputStream in = storage.fetchLogSegment(segment.metadata(), 0)) {
      return in.readAllBytes();
    }
  }

  @Test
  void aSegmentCopiedUnderAnArabicLocaleIsReadUnderEveryLocale() throws Exception {
    checkArabicLocale();
  }

  @Test
  void aSmallSegmentIsOneRequest() throws Exception {
    segment(10_000).copyTo(open());

    assertThat(s3.requests()).containsExactly("PUT");
    assertThat(s3.objects().keySet())
        .singleElement()
        .asString()
        .startsWith("/segments/kafka/orders/");
  }

  @Test
  void overloadAndBrokenResponsesLeadToRepetitions() throws Exception {
    RemoteStorageManager storage = open();
    CopiedSegment segment = segment(10_000);

    s3.fail(S3InMemory.status(500, "InternalError"), S3InMemory.status(503, "SlowDown"));
    segment.copyTo(storage);
    s3.fail(
        S3StorageTest::breakAfterHeaders,
        exchange -> {
          exchange.sendResponseHeaders(206, 10_000);
          exchange.getResponseBody().write(segment.log(), 0, 5_000);
          exchange.getResponseBody().flush();
        },
        exchange -> S3InMemory.respond(exchange, 206, new byte[4_999]));

    assertThat(readAll(storage, segment)).isEqualTo(segment.log());
    assertThat(s3.requests()).hasSize(7);
  }

  @Test
  void aDownloadThatBreaksAgainAndAgainFails() throws Exception {
    RemoteStorageManager storage = open();
    CopiedSegment segment = segment(10_000);
    segment.copyTo(storage);
    for (int i = 0; i < 4; i++) {
      s3.fail(S3StorageTest::breakAfterHeaders);
    }

    assertThatThrownBy(() -> readAll(storage, segment)).isInstanceOf(IOException.class);
    assertThat(s3.requests()).hasSize(5);
  }

  @Test
  void aDownloadWithoutProgressFailsOnce() throws Exception {
    CopiedSegment segment = segment(10_000);
    segment.copyTo(open());
    s3.fail(exchange -> {
      exchange.sendResponseHeaders(206, 10_000);
      exchange.getResponseBody().flush();
      hang(exchange);
    });

    assertThatThrownBy(() -> readAll(open(Duration.ofMillis(300)), segment))
        .hasMessageContainingAll("orders/", "at byte 0", "timed out");
    assertThat(s3.requests()).hasSize(2);
  }

  /**
   * The tier takes these two exceptions for damage, and all others for a failure of the storage.
   */
  @Test
  void aTruncatedObjectIsReadUpToItsEnd() throws Exception {
    RemoteStorageManager storage = open();
    CopiedSegment segment = segment(10_000);
    segment.copyTo(storage);
    s3.truncateAll(5_000);

    try (InputStream in = storage.fetchLogSegment(segment.metadata(), 4_000)) {
      assertThat(in.readNBytes(1_000)).isEqualTo(Arrays.copyOfRange(segment.log(), 4_000, 5_000));
      assertThatThrownBy(in::read).isInstanceOf(EOFException.class);
    }
    assertThatThrownBy(() -> storage.fetchLogSegment(segment.metadata(), 5_000))
        .isInstanceOf(RemoteResourceNotFoundException.class);
  }

  @Test
  void anObjectFromItsBeginningIsNotTakenForARange() throws Exception {
    RemoteStorageManager storage = open();
    CopiedSegment segment = segment(10_000);
    segment.copyTo(storage);
    s3.fail(exchange -> {
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(segment.log());
    });

    try (InputStream in = storage.fetchLogSegment(segment.metadata(), 9_000)) {
      assertThat(in.readAllBytes()).isEqualTo(Arrays.copyOfRange(segment.log(), 9_000, 10_000));
    }
  }

  @Test
  void aLongDownloadNeedsFewRequests() throws Exception {
    RemoteStorageManager storage = open();
    CopiedSegment segment = segment(12_000_000);
    segment.copyTo(storage);

    assertThat(readAll(storage, segment)).isEqualTo(segment.log());
    assertThat(s3.requests()).filteredOn("GET"::equals).hasSize(3);
  }

  @Test
  void repetitionsEnd() throws Exception {
    RemoteStorageManager storage = open();
    CopiedSegment segment = segment(100);
    for (int i = 0; i < 4; i++) {
      s3.fail(S3InMemory.status(429, "TooManyRequests"));
    }

    assertThatThrownBy(() -> segment.copyTo(storage))
        .isInstanceOf(RetriableRemoteStorageException.class)
        .hasMessageContaining("429");
    assertThat(s3.requests()).hasSize(4);
  }

  @Test
  void aServerThatNeverRespondsFailsTheCopyOnce() throws Exception {
    RemoteStorageManager storage = open(Duration.ofMillis(300));
    s3.fail(this::hang);

    assertThatThrownBy(() -> segment(100).copyTo(storage))
        .isInstanceOf(RetriableRemoteStorageException.class)
        .hasMessageContaining("no progress");
    assertThat(s3.requests()).hasSize(1);
  }

  private void hang(HttpExchange exchange) throws IOException {
    try {
      end.await();
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }

  @Test
  void aStopEndsRunningUploads() throws Exception {
    RemoteStorageManager storage = open(Duration.ofMinutes(5));
    CountDownLatch began = new CountDownLatch(1);
    s3.fail(exchange -> {
      began.countDown();
      hang(exchange);
    });
    CopiedSegment segment = segment(100);
    CompletableFuture<Void> copy =
        Background.run(() ->
            assertThatThrownBy(() -> segment.copyTo(storage))
                .isInstanceOf(RetriableRemoteStorageException.class)
                .hasMessageContaining("the node is stopping"));
    began.await();

    storage.close();

    copy.get(20, TimeUnit.SECONDS);
  }

  @Test
  void aFailedPartAbortsTheUpload() throws Exception {
    s3.fail(
        exchange ->
            S3InMemory.respond(
                exchange, 200, "<UploadId>1</UploadId>".getBytes(StandardCharsets.UTF_8)),
        S3InMemory.status(403, "AccessDenied"));

    assertThatThrownBy(() -> segment(2_000_000).copyTo(open()))
        .isInstanceOf(RemoteStorageException.class)
        .isNotInstanceOf(RetriableRemoteStorageException.class);
    assertThat(s3.requests())
        .isEqualTo(List.of("POST uploads=", "PUT partNumber=1&uploadId=1", "DELETE uploadId=1"));
  }

  /** S3 sends the status before it has put the parts together. */
  @Test
  void anErrorWithStatus200IsAnError() throws Exception {
    CopiedSegment segment = segment(1_500_000);
    RemoteStorageManager storage = open();
    S3InMemory.Failure late =
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          S3InMemory.respond(exchange, 200, S3InMemory.error("InternalError"));
        };
    s3.fail(S3InMemory.NONE, S3InMemory.NONE, S3InMemory.NONE, late);

    segment.copyTo(storage);

    assertThat(readAll(storage, segment)).isEqualTo(segment.log());
  }

  @Test
  void aDeletionAbortsTheUploadOfANodeThatHasEnded() throws Exception {
    RemoteStorageManager storage = open();
    CopiedSegment segment = segment(100);
    RemoteLogSegmentMetadata started = segment.metadata();
    segment.copyTo(storage);
    s3.uploads().put(s3.objects().keySet().iterator().next(), Map.of());

    storage.deleteLogSegmentData(started);

    assertThat(s3.uploads()).isEmpty();
    assertThat(s3.objects()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"403, AccessDenied", "501, NotImplemented"})
  void aDeletionNeedsNoListOfUploads(int status, String code) throws Exception {
    RemoteStorageManager storage = open();
    CopiedSegment segment = segment(100);
    RemoteLogSegmentMetadata started = segment.metadata();
    segment.copyTo(storage);
    s3.fail(S3InMemory.status(status, code));

    storage.deleteLogSegmentData(started);

    assertThat(s3.objects()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "404, NoSuchBucket, create the bucket segments",
    "403, SignatureDoesNotMatch, check ritsem.tier.s3.access.key.id",
    "403, AccessDenied, s3:PutObject",
    "403, RequestTimeTooSkewed, clock",
    "301, PermanentRedirect, set ritsem.tier.s3.region"
  })
  void anErrorSaysWhatToDo(int status, String code, String advice) {
    s3.fail(S3InMemory.status(status, code));

    assertThatThrownBy(() -> segment(100).copyTo(open()))
        .isInstanceOf(RemoteStorageException.class)
        .isNotInstanceOf(RetriableRemoteStorageException.class)
        .hasMessageContaining(code)
        .hasMessageContaining(advice);
  }

  private static void breakAfterHeaders(HttpExchange exchange) throws IOException {
    exchange.sendResponseHeaders(206, 10_000);
    exchange.getResponseBody().flush();
  }
}
