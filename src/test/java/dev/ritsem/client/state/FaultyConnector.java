package dev.ritsem.client.state;

import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.client.internal.transport.TcpConnector;
import dev.ritsem.client.internal.transport.Transport;
import dev.ritsem.client.internal.transport.TransportConnector;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.TransportEvent;
import dev.ritsem.wire.transport.TransportOptions;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** The TCP connections of one instance, with faults that strike at chosen messages. Thread-safe. */
final class FaultyConnector implements TransportConnector {
  enum Fault {
    /** The message is lost, and the client sees a disconnect. */
    LOSE,
    /** This message and all later ones wait, while the connections stay open. */
    PAUSE,
    /** The connections close, and no message passes again. */
    KILL
  }

  /** A request before the broker gets it, or a successful response before the client gets it. */
  record Point(ApiKeys api, boolean isResponse) {}

  private record Trap(Point point, Fault fault, CompletableFuture<ApiMessage> request) {}

  private record Held(ApiKeys api, Runnable retry) {}

  private final TransportConnector tcp;
  private final BooleanSupplier randomLoss;
  private final Set<Transport> open = new HashSet<>();
  private final List<Trap> traps = new ArrayList<>();
  private final List<Held> held = new ArrayList<>();
  private final Map<ApiKeys, Integer> requests = new EnumMap<>(ApiKeys.class);
  private final Map<String, Integer> commits = new HashMap<>();
  private Predicate<ApiKeys> paused = api -> false;
  private boolean killed;
  private int expulsions;
  private int fencedWrites;

  FaultyConnector(String bootstrap, BooleanSupplier randomLoss) {
    this.tcp = TcpConnector.plaintext(bootstrap);
    this.randomLoss = randomLoss;
  }

  /** Strikes once, and then completes with the request. */
  synchronized CompletableFuture<ApiMessage> inject(Fault fault, Point point) {
    Trap trap = new Trap(point, fault, new CompletableFuture<>());
    traps.add(trap);
    return trap.request();
  }

  /** Holds the messages of these APIs, and delivers all others that have been held. */
  synchronized void pauseOnly(Predicate<ApiKeys> apis) {
    paused = apis;
    List<Held> released = held.stream().filter(message -> !apis.test(message.api())).toList();
    held.removeAll(released);
    released.forEach(message -> message.retry().run());
  }

  void resume() {
    pauseOnly(api -> false);
  }

  synchronized void kill() {
    killed = true;
    List.copyOf(open).forEach(Transport::close);
    resume();
  }

  /** The transports that the instance has not closed. */
  synchronized int openTransports() {
    return open.size();
  }

  synchronized Map<ApiKeys, Integer> requests() {
    return Map.copyOf(requests);
  }

  synchronized int commits(String transactionalId) {
    return commits.getOrDefault(transactionalId, 0);
  }

  /** How often the group has responded that the instance is not a member. */
  synchronized int expulsions() {
    return expulsions;
  }

  /** How many requests were rejected because the task had a newer owner. */
  synchronized int fencedWrites() {
    return fencedWrites;
  }

  @Override
  public synchronized Transport open(TransportOptions options) {
    Transport inner = tcp.open(options);
    open.add(inner);
    return new FaultyTransport(inner);
  }

  private synchronized void onRequest(
      ApiKeys api, ApiMessage request, Runnable deliver, Consumer<Throwable> fail) {
    requests.merge(api, 1, Integer::sum);
    pass(api, strike(new Point(api, false), request), deliver, fail);
  }

  private synchronized void onResponse(
      ApiKeys api, ApiMessage request, ApiMessage response, CompletableFuture<ApiMessage> result) {
    Errors error = error(response);
    if (error == Errors.NONE && request instanceof EndTxnRequestData end && end.committed()) {
      commits.merge(end.transactionalId(), 1, Integer::sum);
    } else if (error == Errors.UNKNOWN_MEMBER_ID && api == ApiKeys.STREAMS_GROUP_HEARTBEAT) {
      expulsions++;
    } else if (error == Errors.PRODUCER_FENCED || error == Errors.INVALID_PRODUCER_EPOCH) {
      fencedWrites++;
    }
    pass(
        api,
        error == Errors.NONE && strike(new Point(api, true), request),
        () -> result.complete(response),
        failure -> {
          WireRecords.releaseAll(response);
          result.completeExceptionally(failure);
        });
  }

  private static Errors error(ApiMessage response) {
    short code = 0;
    if (response instanceof ProduceResponseData produce) {
      code = produce.responses().iterator().next().partitionResponses().get(0).errorCode();
    } else if (response instanceof TxnOffsetCommitResponseData offsets) {
      code = offsets.topics().get(0).partitions().get(0).errorCode();
    } else if (response instanceof EndTxnResponseData end) {
      code = end.errorCode();
    } else if (response instanceof InitProducerIdResponseData init) {
      code = init.errorCode();
    } else if (response instanceof StreamsGroupHeartbeatResponseData heartbeat) {
      code = heartbeat.errorCode();
    }
    return Errors.forCode(code);
  }

  /** Returns whether the message is lost. */
  private boolean strike(Point point, ApiMessage request) {
    Trap trap = traps.stream().filter(set -> set.point().equals(point)).findFirst().orElse(null);
    if (trap == null) {
      return randomLoss.getAsBoolean();
    }
    traps.remove(trap);
    if (trap.fault() == Fault.KILL) {
      kill();
    } else if (trap.fault() == Fault.PAUSE) {
      pauseOnly(api -> true);
    }
    trap.request().complete(request);
    return trap.fault() == Fault.LOSE;
  }

  private synchronized void pass(
      ApiKeys api, boolean lost, Runnable deliver, Consumer<Throwable> fail) {
    if (killed) {
      // Not retriable, so what remains of the instance stops at once.
      fail.accept(new AuthenticationException("The test killed this instance"));
    } else if (paused.test(api)) {
      held.add(new Held(api, () -> pass(api, lost, deliver, fail)));
    } else if (lost) {
      fail.accept(new DisconnectException("The test dropped this message"));
    } else {
      deliver.run();
    }
  }

  private final class FaultyTransport implements Transport {
    private final Transport inner;

    FaultyTransport(Transport inner) {
      this.inner = inner;
    }

    @Override
    public CompletionStage<ApiMessage> send(
        BrokerAddress broker,
        ConnectionPurpose purpose,
        ApiKeys api,
        ApiMessage request,
        short highestVersion) {
      CompletableFuture<ApiMessage> result = new CompletableFuture<>();
      BiConsumer<ApiMessage, Throwable> onOutcome =
          (response, failure) -> {
            if (failure == null) {
              onResponse(api, request, response, result);
            } else {
              pass(
                  api,
                  false,
                  () -> result.completeExceptionally(failure),
                  result::completeExceptionally);
            }
          };
      onRequest(
          api,
          request,
          () -> inner.send(broker, purpose, api, request, highestVersion).whenComplete(onOutcome),
          result::completeExceptionally);
      return result;
    }

    @Override
    public List<BrokerAddress> bootstrap() {
      return inner.bootstrap();
    }

    @Override
    public void listen(Consumer<TransportEvent> listener) {
      inner.listen(listener);
    }

    @Override
    public CompletionStage<Void> close() {
      synchronized (FaultyConnector.this) {
        open.remove(inner);
      }
      return inner.close();
    }
  }
}
