package dev.ritsem.wire.transport;

import dev.ritsem.wire.protocol.RequestEncoder;
import dev.ritsem.wire.protocol.ResponseDecoder;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one connection: those that wait for it to be ready, and those without response.
 */
final class PendingCalls {
  /** Calls that one connection holds at most; more are refused at once. */
  private static final int CALLS_MAX = 1_000;

  private final String clientId;
  private final Deque<PendingCall> waiting = new ArrayDeque<>();

  /** In the order in which they were sent, which is that of the responses. */
  private final Deque<PendingCall> sent = new ArrayDeque<>();

  private int nextCorrelationId;

  PendingCalls(String clientId) {
    this.clientId = clientId;
  }

  boolean isFull() {
    return waiting.size() + sent.size() >= CALLS_MAX;
  }

  void waitForConnection(PendingCall call) {
    waiting.add(call);
  }

  /** The next call that waits; null if none does. */
  @Nullable PendingCall takeWaiting() {
    return waiting.poll();
  }

  /** Sends a request, or fails it if this version cannot encode it. */
  void send(PendingCall call, short version, FrameConnection connection) {
    call.version = version;
    call.correlationId = nextCorrelationId++;
    ByteBuffer frame;
    try {
      frame = RequestEncoder.encode(call.api, version, call.correlationId, clientId, call.request);
    } catch (KafkaException e) {
      call.answer.completeExceptionally(e);
      return;
    }
    FrameSender sender = connection.sender();
    sender.write(frame.remaining(), to -> to.put(frame));
    if (PendingCall.expectsAnswer(call.request)) {
      sent.add(call);
      return;
    }
    sender
        .handedToSystem()
        .addListener(done -> {
          if (done.isSuccess()) {
            call.answer.complete(new ProduceResponseData());
          } else {
            call.answer.completeExceptionally(new DisconnectException(done.cause()));
          }
        });
  }

  /**
   * Completes the oldest request with its response. The response is copied, because its records are
   * read long after the buffer is reused.
   *
   * @throws RuntimeException if it is not the response to the oldest request
   */
  void onFrame(ByteBuf holder, int start, int length) {
    ByteBuffer frame = ByteBuffer.allocate(length);
    holder.getBytes(start, frame);
    frame.flip();
    PendingCall call = sent.peek();
    if (call == null || call.correlationId != ResponseDecoder.correlationId(frame)) {
      throw new IllegalStateException("the broker sent a response without a matching request");
    }
    ApiMessage response;
    try {
      response = decode(call, frame).body();
    } catch (PolicyViolationException collidingKeys) {
      sent.remove();
      call.answer.completeExceptionally(collidingKeys);
      return;
    }
    sent.remove();
    call.answer.complete(response);
  }

  /** Nodes ask each other for the transactions of users, who choose the topics in them. */
  private static ResponseDecoder.Decoded decode(PendingCall call, ByteBuffer frame) {
    return call.api == ApiKeys.DESCRIBE_TRANSACTIONS
        ? ResponseDecoder.decodeCheckingKeys(call.api, call.version, frame)
        : ResponseDecoder.decode(call.api, call.version, frame);
  }

  /** The call whose deadline is looked after; null if there is none. */
  @Nullable PendingCall first() {
    return sent.isEmpty() ? waiting.peek() : sent.peek();
  }

  /** Whether no response is missing. */
  boolean areAnswered() {
    return sent.isEmpty();
  }

  boolean anyOverdue(long nowNanos) {
    return Stream.concat(sent.stream(), waiting.stream())
        .anyMatch(call -> call.deadlineNanos <= nowNanos);
  }

  void failAll(KafkaException failure) {
    List<PendingCall> failed = new ArrayList<>(sent);
    failed.addAll(waiting);
    sent.clear();
    waiting.clear();
    failed.forEach(call -> call.answer.completeExceptionally(failure));
  }
}
