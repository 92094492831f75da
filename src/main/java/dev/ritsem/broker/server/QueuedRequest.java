package dev.ritsem.broker.server;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.FairExecutor;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A request whose tasks wait in a {@link FairExecutor}. When its connection is lost, they leave the
 * queue and run at once, perhaps on the event loop. So each task must check {@link #isLost} before
 * it blocks. The request then ends in its usual way, and is charged until then. Thread-safe.
 */
public final class QueuedRequest implements Reply {
  private static final Logger log = LoggerFactory.getLogger(QueuedRequest.class);

  private final FairExecutor queue;
  private final String owner;
  private final RequestContext context;
  private final Reply client;
  private final Map<FairExecutor.Place, Runnable> waiting = new ConcurrentHashMap<>(2);
  private final Runnable onClose = this::leaveIfLost;
  private volatile boolean isLost;

  public QueuedRequest(FairExecutor queue, String owner, RequestContext context, Reply client) {
    this.queue = queue;
    this.owner = owner;
    this.context = context;
    this.client = client;
  }

  /**
   * Queues the first task. Called on the event loop.
   *
   * @param work does not run if the connection is lost before its turn: the request is refused
   */
  public void begin(ApiMessage request, Runnable work) {
    context.connection().onClose(onClose);
    RequestTask.run(
        task -> enter(queue.place(owner), task),
        context,
        this,
        () -> {
          if (isLost) {
            send(KafkaRequests.refused(context, request, lost()));
          } else {
            work.run();
          }
        });
  }

  /** For the further tasks, as {@link FairExecutor#continuing}. */
  public Executor continuing() {
    return task -> enter(queue.continuingPlace(owner), task);
  }

  public boolean isLost() {
    return isLost;
  }

  /** Throws a {@link WireException} if the connection is lost. */
  public void requireWanted() {
    if (isLost) {
      throw lost();
    }
  }

  private static WireException lost() {
    return new WireException(ErrorCode.REQUEST_TIMED_OUT, "The connection has closed");
  }

  private void enter(FairExecutor.Place place, Runnable task) {
    waiting.put(place, task);
    if (isLost) {
      leave(place, task);
    } else {
      place.execute(() -> run(place, task));
    }
  }

  // The connection of a stopping node is not lost: it waits for its responses.
  private void leaveIfLost() {
    if (context.connection().isLost()) {
      isLost = true;
      waiting.forEach(this::leave);
    }
  }

  private void leave(FairExecutor.Place place, Runnable task) {
    if (place.leave()) {
      run(place, task);
    }
  }

  private void run(FairExecutor.Place place, Runnable task) {
    waiting.remove(place);
    task.run();
  }

  private void stopListening() {
    Connection connection = context.connection();
    try {
      connection.eventLoop().execute(() -> connection.forgetOnClose(onClose));
    } catch (RejectedExecutionException stopped) {
      log.debug("A {} request has ended with the node", context.api().name);
    }
  }

  @Override
  public void send(ApiMessage response) {
    stopListening();
    client.send(response);
  }

  @Override
  public void sendNothing() {
    stopListening();
    client.sendNothing();
  }

  @Override
  public void closeConnection(String reason) {
    stopListening();
    client.closeConnection(reason);
  }

  @Override
  public String account() {
    return client.account();
  }

  @Override
  public boolean isAbandoned() {
    return client.isAbandoned();
  }

  @Override
  public void hold(long bytes) {
    client.hold(bytes);
  }
}
