package dev.ritsem.broker.tier.storage;

import dev.ritsem.base.Sha256;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.base.limit.BoundedBody;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Clock;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RetriableRemoteStorageException;

/**
 * Sends signed requests to a bucket, and waits for the responses. Overload, errors of the server
 * and broken connections lead to repetitions. A request that makes no progress fails at once after
 * its limit: the server may be gone.
 *
 * <p>Records are downloaded with {@link HttpURLConnection}, which reads a socket on the caller's
 * thread: that takes a third of the processor time of {@link HttpClient}. But it has no time limit
 * for writing, so all other requests use the latter.
 */
final class S3Client implements AutoCloseable {
  private static final int ATTEMPTS = 4;
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(10);
  private static final int THREADS = 8;

  /** Errors and lists. */
  private static final int MESSAGE_BYTES_MAX = 1 << 20;

  private static final int REDIRECT = 300;
  private static final int BUFFER_BYTES = 1 << 16;
  private static final Pattern CONTENT_RANGE =
      Pattern.compile("bytes \\d+-(\\d{1,18})/(\\d{1,18})");
  private static final String NO_BODY_SHA256 = S3Signature.hex(Sha256.newDigest().digest());

  private final S3Bucket bucket;
  private final S3Credentials credentials;
  private final S3Signature signature;
  private final Clock clock;
  private final Backoff backoff;
  private final Duration idleLimit;
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(CONNECT_LIMIT)
          .executor(IdleThreads.of("ritsem-s3", THREADS))
          .build();

  private final CountDownLatch closed = new CountDownLatch(1);

  /** The responses that threads wait for, by the counters of their progress. */
  private final Map<AtomicLong, CompletableFuture<?>> running = new ConcurrentHashMap<>();

  /**
   * @param idleLimit after which a request without progress fails
   */
  S3Client(
      S3Bucket bucket,
      S3Credentials credentials,
      Clock clock,
      Backoff backoff,
      Duration idleLimit) {
    this.bucket = bucket;
    this.credentials = credentials;
    this.signature = new S3Signature(bucket.region());
    this.clock = clock;
    this.backoff = backoff;
    this.idleLimit = idleLimit;
  }

  /**
   * Sends a request, repeatedly if needed.
   *
   * @param deadlineNanos after which no attempt begins or continues
   */
  S3Response send(S3Request request, long deadlineNanos) throws RemoteStorageException {
    String bodySha256 = sha256(request.body());
    return repeat(request, deadlineNanos, () -> attempt(request, bodySha256, deadlineNanos));
  }

  /**
   * Requests a range, repeatedly if needed.
   *
   * @param deadlineNanos after which no attempt begins
   * @return the body, which may end early; a read fails after the limit without progress
   */
  InputStream open(S3Request range, long deadlineNanos) throws RemoteStorageException {
    return repeat(range, deadlineNanos, () -> connect(range));
  }

  @SuppressWarnings("ArrayRecordComponent") // Responses are never compared.
  record S3Response(HttpHeaders headers, byte[] body) {}

  private interface Attempt<T> {
    T run() throws RemoteStorageException, IOException, InterruptedException;
  }

  private <T> T repeat(S3Request request, long deadlineNanos, Attempt<T> attempt)
      throws RemoteStorageException {
    for (int failures = 1; ; failures++) {
      if (closed.getCount() == 0) {
        throw new RetriableRemoteStorageException("the node is stopping: did not send " + request);
      }
      RemoteStorageException fault;
      try {
        return once(request, attempt);
      } catch (RetriableRemoteStorageException e) {
        fault = e;
      }
      if (failures == ATTEMPTS
          || fault.getCause() instanceof HttpTimeoutException
          || fault.getCause() instanceof SocketTimeoutException
          || clock.nanoTime() - deadlineNanos >= 0) {
        throw fault;
      }
      try {
        var _ = closed.await(backoff.pauseMs(failures), TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw fault;
      }
    }
  }

  /** Sends a request once, also while the storage closes. */
  S3Response sendOnce(S3Request request, long deadlineNanos) throws RemoteStorageException {
    return once(request, () -> attempt(request, sha256(request.body()), deadlineNanos));
  }

  private static <T> T once(S3Request request, Attempt<T> attempt) throws RemoteStorageException {
    try {
      return attempt.run();
    } catch (IOException e) {
      throw new RetriableRemoteStorageException(
          "no response from S3 to %s: %s".formatted(request, e), e);
    } catch (CancellationException e) {
      throw new RetriableRemoteStorageException("the node is stopping: cancelled " + request, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RetriableRemoteStorageException("interrupted: " + request, e);
    } catch (SettingsException e) {
      throw new RemoteStorageException(e.getMessage(), e);
    }
  }

  private S3Response attempt(S3Request request, String bodySha256, long deadlineNanos)
      throws RemoteStorageException, IOException, InterruptedException {
    AtomicLong progress = new AtomicLong();
    HttpRequest.Builder signed =
        HttpRequest.newBuilder(request.uri())
            .method(request.method(), publisher(request.body(), progress));
    sign(request, bodySha256).forEach(signed::header);
    CompletableFuture<HttpResponse<BoundedBody>> response =
        http.sendAsync(signed.build(), info -> new BoundedBody(MESSAGE_BYTES_MAX, progress));
    running.put(progress, response);
    try {
      return check(request, await(response, progress, deadlineNanos));
    } finally {
      running.remove(progress);
      response.cancel(true);
    }
  }

  private InputStream connect(S3Request range)
      throws RemoteStorageException, IOException, InterruptedException {
    HttpURLConnection connection = (HttpURLConnection) range.uri().toURL().openConnection();
    connection.setInstanceFollowRedirects(false);
    connection.setUseCaches(false);
    connection.setConnectTimeout(Math.toIntExact(CONNECT_LIMIT.toMillis()));
    connection.setReadTimeout(Math.toIntExact(idleLimit.toMillis()));
    sign(range, NO_BODY_SHA256).forEach(connection::setRequestProperty);
    int status = connection.getResponseCode();
    if (status >= REDIRECT) {
      throw S3Error.of(status, errorOf(connection)).toException(range, bucket);
    }
    // A server that ignores the range sends the object from its beginning.
    long length = connection.getContentLengthLong();
    if (length < 0
        ? status != HttpURLConnection.HTTP_PARTIAL
        : length != range.responseBytes() && !endsObject(connection)) {
      connection.disconnect();
      throw new IOException(
          String.format(
              Locale.ROOT,
              "status %s with %,d bytes instead of %,d",
              status,
              length,
              range.responseBytes()));
    }
    return connection.getInputStream();
  }

  /** Whether a range is shorter than requested because the object is. */
  private static boolean endsObject(HttpURLConnection connection) {
    Matcher range =
        CONTENT_RANGE.matcher(String.valueOf(connection.getHeaderField("Content-Range")));
    return range.matches() && Long.parseLong(range.group(1)) + 1 == Long.parseLong(range.group(2));
  }

  private static byte[] errorOf(HttpURLConnection connection) throws IOException {
    try (InputStream error =
        connection.getResponseCode() < HttpURLConnection.HTTP_BAD_REQUEST
            ? connection.getInputStream()
            : connection.getErrorStream()) {
      return error == null ? new byte[0] : error.readNBytes(MESSAGE_BYTES_MAX);
    }
  }

  private Map<String, String> sign(S3Request request, String bodySha256)
      throws IOException, InterruptedException {
    return signature.sign(
        credentials.keys(),
        request.method(),
        request.uri(),
        request.headers(),
        bodySha256,
        Instant.ofEpochMilli(clock.nowMs()));
  }

  private static String sha256(ByteSource body) throws RemoteStorageException {
    MessageDigest digest = Sha256.newDigest();
    byte[] buffer = new byte[BUFFER_BYTES];
    try (InputStream in = body.open()) {
      for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
        digest.update(buffer, 0, count);
      }
    } catch (IOException e) {
      throw new RemoteStorageException("cannot read a segment: " + FileFaults.explain(e), e);
    }
    return S3Signature.hex(digest.digest());
  }

  private static BodyPublisher publisher(ByteSource body, AtomicLong progress) {
    return body.length() == 0
        ? BodyPublishers.noBody()
        : BodyPublishers.fromPublisher(
            BodyPublishers.ofInputStream(() -> new Counted(body.open(), progress)), body.length());
  }

  private static final class Counted extends FilterInputStream {
    private final AtomicLong progress;

    Counted(InputStream in, AtomicLong progress) {
      super(in);
      this.progress = progress;
    }

    @Override
    public int read(byte[] target, int offset, int count) throws IOException {
      int read = super.read(target, offset, count);
      progress.addAndGet(Math.max(0, read));
      return read;
    }
  }

  private HttpResponse<BoundedBody> await(
      CompletableFuture<HttpResponse<BoundedBody>> response,
      AtomicLong progress,
      long deadlineNanos)
      throws IOException, InterruptedException {
    long before = 0;
    while (true) {
      try {
        return response.get(idleLimit.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        long now = progress.get();
        if (now == before) {
          throw new HttpTimeoutException("no progress for " + idleLimit);
        }
        if (clock.nanoTime() - deadlineNanos >= 0) {
          throw new HttpTimeoutException(
              String.format(
                  Locale.ROOT, "too slow: only %,d bytes transferred before the deadline", now));
        }
        before = now;
      } catch (ExecutionException e) {
        throw e.getCause() instanceof IOException fault ? fault : new IOException(e.getCause());
      }
    }
  }

  private S3Response check(S3Request request, HttpResponse<BoundedBody> response)
      throws RemoteStorageException, IOException {
    byte[] body = response.body().take();
    // S3 may begin its response before it knows the result.
    if (response.statusCode() >= REDIRECT
        || (request.responseBytes() == S3Request.ANY
            && S3Error.element(body, "Code").isPresent())) {
      throw S3Error.of(response.statusCode(), body).toException(request, bucket);
    }
    if (request.responseBytes() != S3Request.ANY && request.responseBytes() != body.length) {
      throw new IOException(
          String.format(
              Locale.ROOT, "%,d bytes instead of %,d", body.length, request.responseBytes()));
    }
    return new S3Response(response.headers(), body);
  }

  /** Cancels all requests; a download that waits for its server ends at its limit. */
  @Override
  public void close() {
    closed.countDown();
    running.values().forEach(response -> response.cancel(true));
  }
}
