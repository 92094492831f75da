package dev.ritsem.broker.tier.storage;

import dev.ritsem.base.time.Clock;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RetriableRemoteStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Objects in a bucket of S3. Large ones are uploaded in parts, so that a broken connection repeats
 * only one part.
 */
final class S3Store implements ObjectStore {
  private static final Logger logger = LoggerFactory.getLogger("Tiered storage");

  /** S3 allows 5 MiB to 5 GiB, and 10,000 parts. */
  static final int PART_BYTES = 64 << 20;

  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration ABORT_LIMIT = Duration.ofSeconds(10);

  /** The slowest connection that can store a segment. */
  private static final int BYTES_PER_SECOND_MIN = 256 << 10;

  private final S3Bucket bucket;
  private final S3Client client;
  private final Clock clock;
  private final int partBytes;

  S3Store(S3Bucket bucket, S3Client client, Clock clock, int partBytes) {
    this.bucket = bucket;
    this.client = client;
    this.clock = clock;
    this.partBytes = partBytes;
  }

  private long deadline(Duration limit) {
    return clock.nanoTime() + limit.toNanos();
  }

  @Override
  public void put(String name, ByteSource content) throws RemoteStorageException {
    long deadline = deadline(LIMIT.plusSeconds(content.length() / BYTES_PER_SECOND_MIN));
    if (content.length() <= partBytes) {
      client.send(S3Request.of("PUT", bucket.object(name), content), deadline);
      return;
    }
    String upload =
        required(
            client.send(
                S3Request.of("POST", bucket.object(name, "uploads="), ByteSource.EMPTY), deadline),
            "UploadId");
    try {
      putParts(name, upload, content, deadline);
    } catch (RemoteStorageException e) {
      abort(name, upload);
      throw e;
    }
  }

  @Override
  public boolean create(String name, ByteSource content) throws RemoteStorageException {
    try {
      client.send(S3Request.ifAbsent(bucket.object(name), content), deadline(LIMIT));
      return true;
    } catch (S3Error.NameIsTaken e) {
      return false;
    }
  }

  @Override
  public List<Listed> list(String folder) throws RemoteStorageException {
    String prefix = bucket.key(folder);
    String query = "delimiter=%2F&list-type=2&prefix=" + S3Bucket.encode(prefix);
    List<Listed> all = new ArrayList<>();
    Optional<String> next = Optional.of(query);
    while (next.isPresent()) {
      byte[] page =
          client
              .send(S3Request.of("GET", bucket.all(next.get()), ByteSource.EMPTY), deadline(LIMIT))
              .body();
      Iterator<String> sizes = S3Error.elements(page, "Size").iterator();
      S3Error.elements(page, "Key")
          .forEach(key ->
              all.add(new Listed(key.substring(prefix.length()), Long.parseLong(sizes.next()))));
      S3Error.elements(page, "Prefix")
          .filter(inner -> inner.length() > prefix.length())
          .forEach(inner -> all.add(new Listed(inner.substring(prefix.length()), 0)));
      next =
          S3Error.element(page, "NextContinuationToken")
              .filter(token -> !token.isEmpty())
              .map(token -> "continuation-token=%s&%s".formatted(S3Bucket.encode(token), query));
    }
    return all;
  }

  private static String required(S3Client.S3Response response, String element)
      throws RemoteStorageException {
    return S3Error.element(response.body(), element)
        .orElseThrow(() -> new RemoteStorageException("the S3 response has no element " + element));
  }

  private void putParts(String name, String upload, ByteSource content, long deadline)
      throws RemoteStorageException {
    StringBuilder list = new StringBuilder("<CompleteMultipartUpload>");
    int number = 1;
    for (long position = 0; position < content.length(); position += partBytes) {
      ByteSource part = content.slice(position, Math.min(partBytes, content.length() - position));
      String parameters = "partNumber=%s&%s".formatted(number, uploadId(upload));
      S3Client.S3Response response =
          client.send(S3Request.of("PUT", bucket.object(name, parameters), part), deadline);
      list.append(
          "<Part><PartNumber>%s</PartNumber><ETag>%s</ETag></Part>"
              .formatted(
                  number,
                  response
                      .headers()
                      .firstValue("etag")
                      .orElse("")
                      .replace("&", "&amp;")
                      .replace("<", "&lt;")));
      number++;
    }
    byte[] all =
        list.append("</CompleteMultipartUpload>").toString().getBytes(StandardCharsets.UTF_8);
    client.send(
        S3Request.of("POST", bucket.object(name, uploadId(upload)), ByteSource.of(all)), deadline);
  }

  private static String uploadId(String upload) {
    return "uploadId=" + S3Bucket.encode(upload);
  }

  /** Unfinished uploads cost as much as objects. */
  private void abort(String name, String upload) {
    // An interrupted thread could not send the request.
    boolean interrupted = Thread.interrupted();
    try {
      client.sendOnce(
          S3Request.of("DELETE", bucket.object(name, uploadId(upload)), ByteSource.EMPTY),
          deadline(ABORT_LIMIT));
    } catch (RemoteResourceNotFoundException e) {
      // Completed, or aborted before.
    } catch (RemoteStorageException e) {
      logger.warn(
          "An incomplete multipart upload of {} remains until the object is deleted or"
              + " a bucket lifecycle rule aborts the upload: {}",
          name,
          e.getMessage());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public InputStream read(String name, long position, long length) throws RemoteStorageException {
    return S3Download.begin(name, (from, bytes) -> open(name, from, bytes), position, length);
  }

  private InputStream open(String name, long position, int length) throws RemoteStorageException {
    String range = position + "-" + (position + length - 1);
    return client.open(S3Request.range(bucket.object(name), range, length), deadline(LIMIT));
  }

  @Override
  public byte[] readEnd(String name, int length) throws RemoteStorageException {
    return client
        .send(S3Request.range(bucket.object(name), "-" + length, length), deadline(LIMIT))
        .body();
  }

  @Override
  public void delete(String name, boolean interrupted) throws RemoteStorageException {
    if (interrupted) {
      abortAll(name);
    }
    try {
      client.send(S3Request.of("DELETE", bucket.object(name), ByteSource.EMPTY), deadline(LIMIT));
    } catch (RemoteResourceNotFoundException e) {
      // S3 itself does not say whether it had the object; some other servers do.
    }
  }

  /** Aborts uploads of a node that has ended while it uploaded. */
  private void abortAll(String name) throws RemoteStorageException {
    String parameters = "prefix=%s&uploads=".formatted(S3Bucket.encode(bucket.key(name)));
    try {
      byte[] uploads =
          client
              .send(S3Request.of("GET", bucket.all(parameters), ByteSource.EMPTY), deadline(LIMIT))
              .body();
      S3Error.elements(uploads, "UploadId").forEach(upload -> abort(name, upload));
    } catch (RetriableRemoteStorageException e) {
      throw e;
    } catch (RemoteStorageException e) {
      // Not all servers have this request, and not all users may send it.
      logger.warn(
          "Incomplete multipart uploads of {} remain until a bucket lifecycle rule"
              + " aborts them: {}",
          name,
          e.getMessage());
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
