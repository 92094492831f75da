package dev.ritsem.client.internal.transport;

import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.ConnectionSecurity;
import dev.ritsem.wire.transport.TransportEvent;
import dev.ritsem.wire.transport.TransportOptions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Passes requests to the node in this JVM without encoding them; requests to other brokers of its
 * cluster use TCP. Only produced batches are copied: the node writes offsets into them, and the
 * client may have to send them again.
 */
final class InProcessTransport implements Transport {
  private final LocalBroker local;
  private final TransportOptions options;
  private final TcpTransport others;

  /** Requests that the node has not answered yet. */
  private final Set<Call> out = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean watching = new AtomicBoolean();
  private final AtomicBoolean connected = new AtomicBoolean();
  private final List<Consumer<TransportEvent>> listeners = new CopyOnWriteArrayList<>();
  private volatile boolean closed;

  private static final class Call {
    final CompletableFuture<ApiMessage> answer = new CompletableFuture<>();
    final long deadlineNanos;

    Call(long deadlineNanos) {
      this.deadlineNanos = deadlineNanos;
    }
  }

  InProcessTransport(LocalBroker local, ConnectionSecurity security, TransportOptions options) {
    this.local = local;
    this.options = options;
    this.others = new TcpTransport(List.of(local.address()), security, options);
  }

  @Override
  public CompletionStage<ApiMessage> send(
      BrokerAddress broker,
      ConnectionPurpose purpose,
      ApiKeys api,
      ApiMessage request,
      short highestVersion) {
    if (!broker.isBootstrap() && broker.brokerId() != local.address().brokerId()) {
      return others.send(broker, purpose, api, request, highestVersion);
    }
    if (closed) {
      return CompletableFuture.failedFuture(new DisconnectException("The client is closed."));
    }
    Call call = new Call(options.deadlineNanos(request));
    out.add(call);
    watch();
    ApiMessage given = request instanceof ProduceRequestData produce ? copy(produce) : request;
    try {
      local.dispatch(
          api, highestVersion, options.clientId(), given, answer -> answer(call, answer));
    } catch (RuntimeException e) {
      refused(e.getMessage());
      fail(call, new DisconnectException("The node rejected the request: " + e.getMessage(), e));
    }
    return call.answer;
  }

  /** A node that answers is one to which there is a connection, as good as any other. */
  private void answer(Call call, ApiMessage answer) {
    out.remove(call);
    if (!connected.get() && connected.compareAndSet(false, true)) {
      tell(new TransportEvent.Connected(local.address()));
    }
    if (!call.answer.complete(answer)) {
      WireRecords.releaseAll(answer);
    }
  }

  private void refused(@Nullable String message) {
    String reason = String.valueOf(message);
    tell(
        connected.compareAndSet(true, false)
            ? new TransportEvent.Disconnected(local.address(), reason)
            : new TransportEvent.ConnectFailed(local.address(), reason));
  }

  private void tell(TransportEvent event) {
    listeners.forEach(listener -> listener.accept(event));
  }

  private void fail(Call call, RuntimeException failure) {
    out.remove(call);
    call.answer.completeExceptionally(failure);
  }

  /** Looks after deadlines as long as something is out; normally nothing is ever overdue. */
  private void watch() {
    if (watching.compareAndSet(false, true)) {
      long periodMs = Math.max(1, options.requestTimeoutMs() / 4);
      var _ =
          options.eventLoops().timers().schedule(this::onTimer, periodMs, TimeUnit.MILLISECONDS);
    }
  }

  private void onTimer() {
    watching.set(false);
    long now = options.clock().nanoTime();
    for (Call call : out) {
      if (call.deadlineNanos <= now) {
        fail(
            call,
            new TimeoutException(
                "%s did not respond within %s ms"
                    .formatted(local.address(), options.requestTimeoutMs())));
      }
    }
    if (!out.isEmpty() && !closed) {
      watch();
    }
  }

  static ProduceRequestData copy(ProduceRequestData request) {
    // Growing is slow for thousands of similar names.
    TopicProduceDataCollection topics =
        new TopicProduceDataCollection(request.topicData().size() + 1);
    for (TopicProduceData topic : request.topicData()) {
      TopicProduceData copy =
          new TopicProduceData().setName(topic.name()).setTopicId(topic.topicId());
      for (PartitionProduceData partition : topic.partitionData()) {
        ByteBuffer bytes = WireRecords.bytesOf(partition.records()).duplicate();
        ByteBuffer own = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
        copy.partitionData()
            .add(
                new PartitionProduceData()
                    .setIndex(partition.index())
                    .setRecords(new WireRecords(new MemoryRecordsSlice(own))));
      }
      topics.add(copy);
    }
    return new ProduceRequestData()
        .setTransactionalId(request.transactionalId())
        .setAcks(request.acks())
        .setTimeoutMs(request.timeoutMs())
        .setTopicData(topics);
  }

  @Override
  public List<BrokerAddress> bootstrap() {
    BrokerAddress here = local.address();
    return List.of(new BrokerAddress(BrokerAddress.UNKNOWN_ID, here.host(), here.port()));
  }

  @Override
  public void listen(Consumer<TransportEvent> listener) {
    listeners.add(listener);
    others.listen(listener);
  }

  @Override
  public CompletionStage<Void> close() {
    closed = true;
    DisconnectException end = new DisconnectException("The client was closed.");
    out.forEach(call -> fail(call, end));
    return others.close();
  }
}
