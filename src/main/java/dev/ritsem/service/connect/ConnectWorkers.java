package dev.ritsem.service.connect;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.ReadingMemory;
import dev.ritsem.broker.http.UserLimit;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.client.internal.connect.WorkerCredentials;
import dev.ritsem.client.internal.connect.WorkerEndpoints;
import dev.ritsem.wire.transport.BoundedLog;
import dev.ritsem.wire.transport.OneShotHttp;
import dev.ritsem.wire.transport.OneShotHttp.Incoming;
import dev.ritsem.wire.transport.OneShotHttp.Outgoing;
import java.net.ConnectException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * The workers of Kafka Connect to which this node passes requests on. Only the node's settings name
 * them: the topics of Connect have addresses, too, but clients may write there.
 *
 * <p>A worker gets the request with its own password, and not with the credentials of the user.
 */
final class ConnectWorkers {
  private static final BoundedLog log =
      new BoundedLog(LoggerFactory.getLogger(ConnectWorkers.class), SystemClock.INSTANCE);

  /** A worker itself gives up after 90 s. */
  private static final Duration TIMEOUT = Duration.ofSeconds(95);

  private static final int WAITING_MAX = 50;
  private static final int WAITING_OF_USER_MAX = 20;
  private static final int RESPONSE_BYTES_MAX = 10_000_000;

  private static final int UNAUTHORIZED = 401;
  private static final int UNAVAILABLE = 503;

  private final Supplier<Settings> settings;
  private final UserMemory memory;
  private final Duration limit;
  private final UserLimit waiting =
      new UserLimit("requests to Kafka Connect", WAITING_MAX, WAITING_OF_USER_MAX);

  /**
   * @param settings that are in force
   */
  ConnectWorkers(Supplier<Settings> settings, UserMemory memory) {
    this(settings, memory, TIMEOUT);
  }

  /**
   * @param limit for a whole response
   */
  ConnectWorkers(Supplier<Settings> settings, UserMemory memory, Duration limit) {
    this.memory = memory;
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
    return waiting.during(
        user, () -> memory.reading(user, held -> send(workers, 0, method, path, body, held)));
  }

  private CompletableFuture<HttpReply.Document> send(
      List<String> workers,
      int index,
      HttpMethod method,
      String path,
      byte[] body,
      ReadingMemory held) {
    if (index == workers.size()) {
      throw new HttpException(
          UNAVAILABLE,
          "This node cannot reach a Kafka Connect worker at %s. Start one with 'ritsem connect start', or correct ritsem.connect.workers"
              .formatted(String.join(", ", workers)));
    }
    Map<String, String> headers =
        new HashMap<>(Map.of("Content-Type", HttpReply.JSON, "Accept", HttpReply.JSON));
    WorkerEndpoints.credentials(settings.get()).ifPresent(known -> known.authorize(headers::put));
    URI url = URI.create("http://" + workers.get(index) + path);
    return new OneShotHttp(limit, RESPONSE_BYTES_MAX, held::add)
        .send(new Outgoing(method.name(), url, headers, ByteBuffer.wrap(body)))
        .thenApply(ConnectWorkers::document)
        .exceptionallyCompose(failure -> {
          Throwable cause = CompletionCause.of(failure);
          if (cause instanceof ConnectException) {
            // The worker has not got the request.
            return send(workers, index + 1, method, path, body, held);
          }
          if (cause instanceof HttpException noMemory) {
            // Its status promises that the request has had no effect.
            throw method == HttpMethod.GET
                ? noMemory
                : new HttpException(
                    UNAVAILABLE,
                    "This node has no memory for the response of the Kafka Connect worker. The request may have been applied.");
          }
          log.warn(
              "Request to Kafka Connect at %s failed: %s".formatted(workers.get(index), cause));
          return CompletableFuture.failedFuture(
              new HttpException(
                  UNAVAILABLE,
                  "The Kafka Connect worker did not respond. The request may have been applied."));
        });
  }

  /** The type is always JSON, so that no page comes from another server. */
  private static HttpReply.Document document(Incoming response) {
    if (response.status() == UNAUTHORIZED) {
      return new HttpException(
              UNAVAILABLE,
              "The worker rejected this node's password. Set %s to match the worker's %s"
                  .formatted(WorkerEndpoints.PASSWORD, WorkerCredentials.FILE))
          .document();
    }
    return new HttpReply.Document(response.status(), HttpReply.JSON, response.body(), Map.of());
  }
}
