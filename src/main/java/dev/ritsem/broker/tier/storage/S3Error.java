package dev.ritsem.broker.tier.storage;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RetriableRemoteStorageException;

/**
 * An error that S3 has responded with.
 *
 * @param code S3's name of the error; empty if the response has none
 */
record S3Error(int status, String code, String message) {
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;
  private static final int PRECONDITION_FAILED = 412;
  private static final int RANGE_NOT_SATISFIABLE = 416;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int SERVER_ERROR = 500;
  private static final int NOT_IMPLEMENTED = 501;

  /** The server closes a connection that was too slow. */
  private static final String TOO_SLOW = "RequestTimeout";

  private static final Set<String> OTHER_REGION =
      Set.of(
          "AuthorizationHeaderMalformed",
          "IllegalLocationConstraintException",
          "PermanentRedirect",
          "TemporaryRedirect");

  /** A conditional write has found an object. */
  static final class NameIsTaken extends RemoteStorageException {
    private static final long serialVersionUID = 1L;

    NameIsTaken(String message) {
      super(message);
    }
  }

  static S3Error of(int status, byte[] body) {
    return new S3Error(
        status, element(body, "Code").orElse(""), element(body, "Message").orElse(""));
  }

  /** The text of the first XML element of that name. */
  static Optional<String> element(byte[] xml, String name) {
    return elements(xml, name).findFirst();
  }

  /** The texts of all XML elements of that name. */
  static Stream<String> elements(byte[] xml, String name) {
    return Pattern.compile("<%s>([^<]*)</%s>".formatted(name, name))
        .matcher(new String(xml, StandardCharsets.UTF_8))
        .results()
        .map(element -> element.group(1).replace("&quot;", "\"").replace("&amp;", "&"));
  }

  /** Whether the same request may succeed later. */
  boolean isPassing() {
    return (status >= SERVER_ERROR && status != NOT_IMPLEMENTED)
        || status == TOO_MANY_REQUESTS
        || code.equals(TOO_SLOW)
        || code.equals("InternalError")
        || code.equals("ConditionalRequestConflict")
        || code.equals("SlowDown");
  }

  RemoteStorageException toException(S3Request request, S3Bucket bucket) {
    String text =
        "S3 refused %s: status %s %s %s%s"
            .formatted(request, status, code, message, advice(bucket).map("; "::concat).orElse(""));
    if (isPassing()) {
      return new RetriableRemoteStorageException(text);
    }
    if (status == PRECONDITION_FAILED) {
      return new NameIsTaken(text);
    }
    // A response to HEAD or from a proxy has no code.
    return (status == NOT_FOUND && !code.equals("NoSuchBucket")) || status == RANGE_NOT_SATISFIABLE
        ? new RemoteResourceNotFoundException(text)
        : new RemoteStorageException(text);
  }

  private Optional<String> advice(S3Bucket bucket) {
    String advice = null;
    if (code.equals("NoSuchBucket")) {
      advice =
          "create the bucket %s, or check its name, %s and %s"
              .formatted(bucket.name(), S3Settings.ENDPOINT, S3Settings.REGION);
    } else if (OTHER_REGION.contains(code)) {
      advice = "the bucket is not in %s: set %s".formatted(bucket.region(), S3Settings.REGION);
    } else if (code.equals("RequestTimeTooSkewed")) {
      advice = "synchronize this machine's clock";
    } else if (code.equals("AccessDenied")) {
      advice =
          "the credentials need s3:GetObject, s3:PutObject, s3:DeleteObject and"
              + " s3:AbortMultipartUpload for arn:aws:s3:::%s/%s*, and s3:ListBucket and s3:ListBucketMultipartUploads for the bucket"
                  .formatted(bucket.name(), bucket.prefix());
    } else if (status == FORBIDDEN) {
      advice =
          "check %s, %s and %s"
              .formatted(S3Settings.ACCESS_KEY_ID, S3Settings.SECRET_ACCESS_KEY, S3Settings.REGION);
    }
    return Optional.ofNullable(advice);
  }
}
