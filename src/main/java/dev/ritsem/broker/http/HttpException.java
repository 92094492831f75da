package dev.ritsem.broker.http;

import dev.ritsem.base.ShellWords;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.transport.BoundedLog;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.LoggerFactory;

/** The rejection of a request, with the status and the text that the client gets. */
public final class HttpException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final BoundedLog log =
      new BoundedLog(LoggerFactory.getLogger(HttpException.class), SystemClock.INSTANCE);

  static final int BAD_REQUEST = 400;
  static final int UNAUTHORIZED = 401;
  static final int FORBIDDEN = 403;
  static final int NOT_FOUND = 404;
  static final int WRONG_METHOD = 405;
  static final int TOO_LONG = 413;
  static final int TOO_MANY = 429;
  static final int UNAVAILABLE = 503;
  static final int INTERNAL = 500;

  private final int status;
  private final int code;
  private final transient Map<String, String> headers;

  public HttpException(int status, String message) {
    this(status, status, message, Map.of());
  }

  /**
   * A fault of one of Confluent's APIs.
   *
   * @param code the number that their clients know, for example 40403
   */
  public HttpException(int status, int code, String message) {
    this(status, code, message, Map.of());
  }

  private HttpException(int status, int code, String message, Map<String, String> headers) {
    super(ClientNames.shortened(String.valueOf(message)), null, false, false);
    this.status = status;
    this.code = code;
    this.headers = headers;
  }

  /** The user is over a quota. */
  public static HttpException tooManyRequests(String message, long retryS) {
    return new HttpException(
        TOO_MANY, TOO_MANY, message, Map.of("Retry-After", Long.toString(retryS)));
  }

  /** There is no such thing. */
  public static HttpException notFound(String what) {
    return new HttpException(NOT_FOUND, what + " does not exist");
  }

  /** The path serves other methods. */
  static HttpException wrongMethod(List<HttpMethod> served) {
    String allowed = served.stream().map(HttpMethod::name).collect(Collectors.joining(", "));
    return new HttpException(
        WRONG_METHOD,
        WRONG_METHOD,
        "method not allowed; this path supports " + allowed,
        Map.of("Allow", allowed));
  }

  /** The body of a request is longer than its path accepts. */
  static HttpException tooLong(int bytesMax) {
    return new HttpException(
        TOO_LONG,
        bytesMax == 0
            ? "this path does not accept a request body"
            : "the body must not be longer than %s bytes".formatted(bytesMax));
  }

  /** A parameter that cannot be used. */
  public static HttpException badRequest(String message) {
    return new HttpException(BAD_REQUEST, message);
  }

  /**
   * The user lacks a permission; says who can help, and how.
   *
   * @param option of {@code ritsem acls allow}, quoted with {@link ShellWords}
   */
  public static HttpException missingPermission(
      RequestAccess access, String operation, String resource, String option) {
    String user = access.request().principal().getName();
    return new HttpException(
        FORBIDDEN,
        "%s is not authorized: this requires the %s permission on the %s. An administrator can grant it with: ritsem acls allow %s %s"
            .formatted(user, operation, resource, ShellWords.option("--user", user), option));
  }

  /**
   * What a failure means for the client; the exceptions of Kafka's clients and the registry are
   * known.
   */
  public static HttpException of(Throwable failure) {
    Throwable cause = CompletionCause.of(failure);
    HeapExhaustion.report(cause);
    if (cause instanceof HttpException fault) {
      return fault;
    }
    if (cause instanceof RegistryException fault) {
      return new HttpException(fault.status(), fault.code(), String.valueOf(fault.getMessage()));
    }
    if (cause instanceof RejectedExecutionException) {
      return new HttpException(UNAVAILABLE, "the node is busy or stopping");
    }
    if (cause instanceof PeakMemory.NoMemoryNow) {
      return new HttpException(UNAVAILABLE, String.valueOf(cause.getMessage()));
    }
    if (cause instanceof TimeoutException) {
      return new HttpException(
          UNAVAILABLE,
          "a broker did not respond in time; the request may have been carried out. Try again");
    }
    ApiException known =
        cause instanceof WireException refusal
            ? Errors.forCode(refusal.error().code()).exception(refusal.getMessage())
            : cause instanceof ApiException exception ? exception : null;
    return known == null
        ? new HttpException(INTERNAL, "internal server error; see the node's log for details")
        : new HttpException(status(known), String.valueOf(known.getMessage()));
  }

  /** The same, and logs the reason if this node has failed, a few times a second at most. */
  public static HttpException logged(Throwable failure) {
    HttpException fault = of(failure);
    if (fault.status() == INTERNAL) {
      log.warn("an HTTP request failed", CompletionCause.of(failure));
    }
    return fault;
  }

  private static int status(ApiException failure) {
    if (failure instanceof AuthorizationException) {
      return FORBIDDEN;
    }
    if (failure instanceof UnknownTopicOrPartitionException
        || failure instanceof GroupIdNotFoundException) {
      return NOT_FOUND;
    }
    if (failure instanceof UnknownServerException) {
      return INTERNAL;
    }
    return failure instanceof RetriableException ? UNAVAILABLE : BAD_REQUEST;
  }

  /** For a response that would take too much of the heap. */
  public static HttpException responseTooLarge() {
    return new HttpException(
        TOO_LONG,
        "the response is too large for this node's heap; ask for fewer items, or use a Kafka client");
  }

  /** For a request whose client is gone, and so never sent. */
  static HttpException disconnected() {
    return new HttpException(UNAVAILABLE, "the client has disconnected");
  }

  /** The same with only the beginning of a long message. */
  public HttpException shortenedTo(int characters) {
    String message = String.valueOf(getMessage());
    return message.length() <= characters
        ? this
        : new HttpException(status, code, message.substring(0, characters) + "…", headers);
  }

  public int status() {
    return status;
  }

  /** The response that says so, also in the form that clients of Confluent's APIs know. */
  public HttpReply.Document document() {
    String message = String.valueOf(getMessage());
    return HttpReply.json(status, Map.of("error", message, "error_code", code, "message", message))
        .with(headers);
  }
}
