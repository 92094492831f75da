package dev.ritsem.broker.server;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.Limiter;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Limits how many responses coordinators, partitions and services build for one user at a time.
 * Such a response can be as large as the state that it describes, and is charged only when it is
 * complete. Other requests wait for their turn, charged as requests. When their connection is lost,
 * they leave the queue and end without their handler. Thread-safe.
 */
public final class ResponseTurns {
  private static final int AT_A_TIME = 2;

  private static final Set<ApiKeys> APIS =
      EnumSet.of(
          ApiKeys.OFFSET_FETCH,
          ApiKeys.LIST_GROUPS,
          ApiKeys.DESCRIBE_GROUPS,
          ApiKeys.CONSUMER_GROUP_DESCRIBE,
          ApiKeys.SHARE_GROUP_DESCRIBE,
          ApiKeys.STREAMS_GROUP_DESCRIBE,
          ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
          ApiKeys.DESCRIBE_PRODUCERS,
          ApiKeys.LIST_TRANSACTIONS,
          ApiKeys.DESCRIBE_TRANSACTIONS);

  private final Limiter<Queue> inWork = new Limiter<>();

  /**
   * @param subject the group of a request for the offsets of one group, which consumers wait for,
   *     or the name of a call; otherwise empty
   */
  private record Queue(String account, String subject) implements Comparable<Queue> {
    private static final Comparator<Queue> ORDER =
        Comparator.comparing(Queue::account).thenComparing(Queue::subject);

    @Override
    public int compareTo(Queue other) {
      return ORDER.compare(this, other);
    }
  }

  /** Makes the handlers of such responses take turns. */
  public static void addTo(Map<ApiKeys, RequestHandler<?>> handlers) {
    ResponseTurns turns = new ResponseTurns();
    APIS.forEach(api -> handlers.computeIfPresent(api, (same, handler) -> turns.around(handler)));
  }

  /** Whether the requests of an API wait for such turns. */
  public static boolean applyTo(ApiKeys api) {
    return APIS.contains(api);
  }

  private <Q extends ApiMessage> RequestHandler<Q> around(RequestHandler<Q> handler) {
    return (request, context, reply) ->
        around(reply.account(), groupOf(request), handler).handle(request, context, reply);
  }

  /** The same handler in the turns that an account has for one subject. */
  public <Q extends ApiMessage> RequestHandler<Q> around(
      String account, String subject, RequestHandler<Q> handler) {
    Queue queue = new Queue(account, subject);
    return (request, context, reply) -> {
      Consumer<Reply> handling = to -> handle(handler, request, context, to);
      if (inWork.tryAcquire(queue, 1, Long.MAX_VALUE, AT_A_TIME)) {
        handling.accept(new Turn(queue, reply));
      } else {
        new Waiting(queue, context.connection(), reply, handling).join();
      }
    };
  }

  /** A request in a queue. All but {@link #admit} runs on the event loop. */
  private final class Waiting {
    private final Queue queue;
    private final Connection connection;
    private final Reply reply;
    private final Consumer<Reply> handling;
    private final Runnable admit;
    private final Runnable onClose = this::leaveIfLost;

    Waiting(Queue queue, Connection connection, Reply reply, Consumer<Reply> handling) {
      this.queue = queue;
      this.connection = connection;
      this.reply = reply;
      this.handling = handling;
      this.admit = () -> connection.eventLoop().execute(this::begin);
    }

    void join() {
      inWork.runWhenFree(queue, AT_A_TIME, admit);
      connection.onClose(onClose);
    }

    private void begin() {
      connection.forgetOnClose(onClose);
      handling.accept(new Turn(queue, reply));
    }

    // The connection of a stopping node is not lost: it waits for its responses.
    private void leaveIfLost() {
      if (connection.isLost() && inWork.withdraw(queue, AT_A_TIME, admit)) {
        handling.accept(reply);
      }
    }
  }

  private static String groupOf(ApiMessage request) {
    if (!(request instanceof OffsetFetchRequestData fetch) || fetch.groups().size() > 1) {
      return "";
    }
    return fetch.groups().isEmpty() ? fetch.groupId() : fetch.groups().get(0).groupId();
  }

  private static <Q extends ApiMessage> void handle(
      RequestHandler<Q> handler, Q request, RequestContext context, Reply reply) {
    try {
      if (context.connection().isLost()) {
        throw new WireException(ErrorCode.REQUEST_TIMED_OUT, "The connection has closed");
      }
      handler.handle(request, context, reply);
    } catch (WireException refusal) {
      RequestTask.guard(reply, () -> reply.send(KafkaRequests.refused(context, request, refusal)));
    } catch (RuntimeException | Error e) {
      RequestTask.failed(context.api().name, reply, e);
    }
  }

  /** Ends with the reply. */
  private final class Turn implements Reply {
    private final Queue queue;
    private final Reply client;
    private final AtomicBoolean isOver = new AtomicBoolean();

    Turn(Queue queue, Reply client) {
      this.queue = queue;
      this.client = client;
    }

    private void end(Runnable reply) {
      try {
        reply.run();
      } finally {
        if (isOver.compareAndSet(false, true)) {
          inWork.release(queue, 1);
        }
      }
    }

    @Override
    public void send(ApiMessage response) {
      end(() -> client.send(response));
    }

    @Override
    public void sendNothing() {
      end(client::sendNothing);
    }

    @Override
    public void closeConnection(String reason) {
      end(() -> client.closeConnection(reason));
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
}
