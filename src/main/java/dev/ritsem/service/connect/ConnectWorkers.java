package dev.ritsem.service.connect;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.UserLimit;
import dev.ritsem.client.internal.connect.WorkerCredentials;
import dev.ritsem.client.internal.connect.WorkerEndpoints;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The workers of Kafka Connect to which this node passes requests on. Only the node's settings name
 * them: the topics of Connect have addresses, too, but clients may write there.
 *
 * <p>A worker gets the request with its own password, and not with the credentials of the user.
 */
final class ConnectWorkers {
  private static final Logger log = LoggerFactory.getLogger(ConnectWorkers.class);

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /** A worker itself gives up after 90 s. */
  private static final Duration TIMEOUT = Duration.ofSeconds(95);

  private static final int WAITING_MAX = 50;
  private static final int WAITING_OF_USER_MAX = 20;
  private static final int RESPONSE_BYTES_MAX = 10_000_000;

  private static final int UNAUTHORIZED = 401;
  private static final int UNAVAILABLE = 503;

  private final Supplier<Settings> settings;
  private final Duration limit;
  private final UserLimit waiting =
      new UserLimit("requests to Kafka Connect", WAITING_MAX, WAITING_OF_USER_MAX);

  /** The client has threads, so only nodes that need it make one. */
  private static final class Client {
    private static final HttpClient HTTP =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .connectTimeout(CONNECT_TIMEOUT)
            .build();

    private Client() {}
  }

  /**
   * @param settings that are in force
   */
  ConnectWorkers(Supplier<Settings> settings) {
    this(settings, TIMEOUT);
  }

  /**
   * @param limit for a whole response
   */
  ConnectWorkers(Supplier<Settings> settings, Duration limit) {
    this.settings = settings;
    this.limit = limit;
  }

  /**
   * The response of a worker.
   *
   * @param user who waits for it
   * @param path with its query, encoded
   */
  CompletionStage<HttpReply.Document> send(
      String user, HttpMethod method, String path, byte[] body) {
    List<String> workers = settings.get().get(WorkerEndpoints.WORKERS);
    if (workers.isEmpty()) {
      throw new HttpException(
          UNAVAILABLE,
          "No Kafka Connect worker is configured for this cluster. An administrator can"
              + " add one with: ritsem configs --alter --broker-defaults --add-config"
              + " ritsem.connect.workers=HOST:8083");
    }
    return waiting.during(user, () -> send(workers, 0, method, path, body));
  }

  private CompletableFuture<HttpReply.Document> send(
      List<String> workers, int index, HttpMethod method, String path, byte[] body) {
    if (index == workers.size()) {
      throw new HttpException(
          UNAVAILABLE,
          "This node cannot reach a Kafka Connect worker at %s. Start one with 'ritsem connect start', or correct ritsem.connect.workers"
              .formatted(String.join(", ", workers)));
    }
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(URI.create("http://" + workers.get(index) + path));
    WorkerEndpoints.credentials(settings.get()).ifPresent(known -> known.authorize(builder));
    HttpRequest request =
        builder
            .timeout(limit)
            .header("Content-Type", HttpReply.JSON)
            .header("Accept", HttpReply.JSON)
            .method(
                method.name(),
                body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body))
            .build();
    CompletableFuture<HttpResponse<byte[]>> response =
        Client.HTTP.sendAsync(request, head -> new LimitedBody(RESPONSE_BYTES_MAX));
    return response
        .copy()
        // The limit of the request ends with the headers of the response.
        .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((done, failure) -> response.cancel(true))
        .thenApply(ConnectWorkers::document)
        .exceptionallyCompose(
            failure -> {
              Throwable cause = CompletionCause.of(failure);
              if (cause instanceof ConnectException
                  || cause instanceof HttpConnectTimeoutException) {
                // The worker has not got the request.
                return send(workers, index + 1, method, path, body);
              }
              log.warn("Kafka Connect at {} does not respond", workers.get(index), failure);
              return CompletableFuture.failedFuture(
                  new HttpException(
                      UNAVAILABLE,
                      "The Kafka Connect worker did not respond. The request may have been applied."));
            });
  }

  /** The type is always JSON, so that no page comes from another server. */
  private static HttpReply.Document document(HttpResponse<byte[]> response) {
    if (response.statusCode() == UNAUTHORIZED) {
      return new HttpException(
              UNAVAILABLE,
              "The worker rejected this node's password. Set %s to match the worker's %s"
                  .formatted(WorkerEndpoints.PASSWORD, WorkerCredentials.FILE))
          .document();
    }
    return new HttpReply.Document(
        response.statusCode(), HttpReply.JSON, ByteBuffer.wrap(response.body()), Map.of());
  }
}
