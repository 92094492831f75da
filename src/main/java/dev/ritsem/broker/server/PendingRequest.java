package dev.ritsem.broker.server;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.wire.protocol.EncodedResponse;
import dev.ritsem.wire.protocol.RequestFrame;
import dev.ritsem.wire.protocol.ResponseEncoder;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.RecordsSlice;
import dev.ritsem.wire.transport.FrameSender;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * A request without response: its place in the order of responses, and the memory of its frame for
 * as long as the handler needs it.
 */
final class PendingRequest implements Reply, Runnable {
  /** The version of SaslAuthenticate requests and responses that are the message alone. */
  private static final short RAW_MESSAGE = -1;

  private final SocketConnection connection;
  private final ApiKeys api;
  private final short version;
  private final int correlationId;
  private final @Nullable String clientId;
  private final int frameBytes;
  private final String payer;
  private final boolean isAnsweredAlone;
  private final AtomicBoolean replied = new AtomicBoolean();

  /** Releases the frame's memory, if the handler keeps views of it. Run on the event loop. */
  private @Nullable Runnable frameRelease;

  // Written before `replied`, which publishes them to the event loop.
  private @Nullable ApiMessage response;
  private @Nullable Supplier<ApiMessage> lazyResponse;
  private @Nullable String closeReason;

  // The rest is used on the event loop only.

  /** The reply has arrived there. */
  private boolean ready;

  private ApiMetrics.@Nullable Recorder metrics;
  private long receivedNanos;

  /** When the handler returned before the response left; see {@link #waited}. */
  private long returnedNanos;

  private boolean waited;
  private long leavesNanos;

  /** What the response takes while it waits for earlier ones. */
  private long waitingBytes;

  private int waitingFileSlices;

  /** What the objects of the request and of its handling take. */
  private long objectBytes;

  PendingRequest(SocketConnection connection, RequestFrame request, int frameBytes, String payer) {
    this.connection = connection;
    this.api = request.api();
    this.version = request.version();
    this.correlationId = request.correlationId();
    this.clientId = request.clientId();
    this.frameBytes = frameBytes;
    this.payer = payer;
    this.isAnsweredAlone =
        api == ApiKeys.DESCRIBE_PRODUCERS
            || (request.body() instanceof EnvelopeRequestData call
                && call.requestPrincipal() == null);
  }

  /**
   * Whether the next request of the connection is read only when the response has left. True of a
   * user's call of the schema registry, and of DescribeProducers: a list has megabytes, and a
   * hundred of them would be made for a client that reads none. Brokers pass on the calls of many
   * users, who take turns.
   */
  boolean isAnsweredAlone() {
    return isAnsweredAlone;
  }

  /** A frame that is a SASL message and nothing else, as after SaslHandshake version 0. */
  static RequestFrame ofRawMessage(ByteBuf holder, int start, int length) {
    byte[] message = new byte[length];
    holder.getBytes(start, message);
    return new RequestFrame(
        ApiKeys.SASL_AUTHENTICATE,
        RAW_MESSAGE,
        0,
        null,
        new SaslAuthenticateRequestData().setAuthBytes(message),
        false);
  }

  void keepFrameUntilReply(Runnable release) {
    frameRelease = release;
  }

  @Override
  public void send(ApiMessage message) {
    if (!replied.compareAndSet(false, true)) {
      WireRecords.releaseAll(message);
      throw new IllegalStateException("duplicate reply to " + api.name);
    }
    response = message;
    deliver();
  }

  @Override
  public void sendLazily(Supplier<ApiMessage> message) {
    if (!replied.compareAndSet(false, true)) {
      throw new IllegalStateException("duplicate reply to " + api.name);
    }
    lazyResponse = message;
    deliver();
  }

  @Override
  public void sendNothing() {
    if (!replied.compareAndSet(false, true)) {
      throw new IllegalStateException("duplicate reply to " + api.name);
    }
    deliver();
  }

  /** Unlike the others it may come after a reply: a handler that failed after it had answered. */
  @Override
  public void closeConnection(String reason) {
    if (replied.compareAndSet(false, true)) {
      closeReason = reason;
      deliver();
    } else {
      connection.eventLoop().execute(() -> connection.closeFaulty(reason));
    }
  }

  @Override
  public String account() {
    return connection.account();
  }

  @Override
  public boolean isAbandoned() {
    return connection.isClosed();
  }

  @Override
  public void hold(long bytes) {
    if (connection.eventLoop().inEventLoop()) {
      connection.hold(this, bytes);
    } else {
      connection.eventLoop().execute(() -> connection.hold(this, bytes));
    }
  }

  void holds(long bytes) {
    objectBytes += bytes;
  }

  long objectBytes() {
    return objectBytes;
  }

  private void deliver() {
    if (connection.eventLoop().inEventLoop()) {
      run();
    } else {
      connection.eventLoop().execute(this);
    }
  }

  /** The reply arrives on the event loop. */
  @Override
  public void run() {
    ready = true;
    if (frameRelease != null) {
      frameRelease.run();
      frameRelease = null;
    }
    connection.onReply(this);
  }

  void measure(ApiMetrics.Recorder recorder, long itsReceivedNanos) {
    metrics = recorder;
    receivedNanos = itsReceivedNanos;
  }

  void waitBegins(long nowNanos) {
    waited = true;
    returnedNanos = nowNanos;
    if (metrics != null) {
      metrics.waitBegins();
    }
  }

  void waitEnds() {
    if (waited && metrics != null) {
      metrics.waitEnds();
    }
  }

  void leaves(long nowNanos) {
    leavesNanos = nowNanos;
  }

  void throttled(int throttleMs) {
    if (metrics != null) {
      metrics.throttled(throttleMs);
    }
  }

  /**
   * The response has to wait for earlier ones. Returns what it takes. One that cannot be measured
   * is discarded at once, and closes the connection when it is its turn.
   */
  long waitForEarlier(LongPredicate fits) {
    ApiMessage waiting = response;
    if (waiting == null || version == RAW_MESSAGE) {
      return 0;
    }
    try {
      waitingBytes = ResponseEncoder.bytesInMemory(waiting, version, fits);
      waitingFileSlices = WireRecords.countInFiles(waiting);
    } catch (RuntimeException | Error e) {
      HeapExhaustion.report(e);
      discard();
      closeReason = cannotBeWritten(e);
    }
    return waitingBytes;
  }

  /** The reason for closing the connection if encoding the response fails. */
  String cannotBeWritten(Throwable fault) {
    return "the response to %s cannot be written: %s".formatted(api.name, fault);
  }

  long waitingBytes() {
    return waitingBytes;
  }

  int waitingFileSlices() {
    return waitingFileSlices;
  }

  /** Whether the response has yet to be made, although its handler has returned. */
  boolean isMadeLate() {
    return waited && lazyResponse != null;
  }

  boolean isReady() {
    return ready;
  }

  /**
   * The response, or null if there is none to send. Called at the time of sending; afterwards the
   * caller releases its records.
   */
  @Nullable ApiMessage takeResponse() {
    ApiMessage taken = lazyResponse == null ? response : lazyResponse.get();
    response = null;
    if (metrics != null) {
      metrics.answered(
          version,
          frameBytes,
          leavesNanos - receivedNanos,
          waited ? leavesNanos - returnedNanos : 0,
          taken);
    }
    return taken;
  }

  @Nullable String closeReason() {
    return closeReason;
  }

  ApiKeys api() {
    return api;
  }

  short version() {
    return version;
  }

  @Nullable String clientId() {
    return clientId;
  }

  /** See {@link ConnectionTurns#identify}. */
  String payer() {
    return payer;
  }

  int frameBytes() {
    return frameBytes;
  }

  /**
   * Encodes a response behind those that are not flushed yet, with its records between.
   *
   * @return its size in bytes
   */
  long write(ApiMessage message, FrameSender sender, LongPredicate fits) {
    if (version == RAW_MESSAGE) {
      SaslAuthenticateResponseData answer = (SaslAuthenticateResponseData) message;
      byte[] bytes = answer.authBytes();
      // A failure is only the end of the connection.
      if (bytes != null && answer.errorCode() == ErrorCode.NONE.code()) {
        sender.write(Integer.BYTES + bytes.length, to -> to.putInt(bytes.length).put(bytes));
        return (long) Integer.BYTES + bytes.length;
      }
      return 0;
    }
    EncodedResponse encoded =
        ResponseEncoder.encode(api, version, correlationId, message, sender::space, fits);
    int inlineBytes = encoded.inline().remaining();
    List<RecordsSlice> slices = encoded.slices();
    int done = 0;
    long recordBytes = 0;
    for (int i = 0; i < slices.size(); i++) {
      RecordsSlice slice = slices.get(i);
      if (slice.sizeInBytes() == 0) {
        slice.release();
        continue;
      }
      sender.written(encoded.inlineBytesBefore(i) - done);
      done = encoded.inlineBytesBefore(i);
      recordBytes += slice.sizeInBytes();
      sender.transfer(slice);
    }
    sender.written(inlineBytes - done);
    return inlineBytes + recordBytes;
  }

  /** The response cannot be sent any more. */
  void discard() {
    if (response != null) {
      WireRecords.releaseAll(response);
      response = null;
    }
  }
}
