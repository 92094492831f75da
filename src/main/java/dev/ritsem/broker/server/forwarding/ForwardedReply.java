package dev.ritsem.broker.server.forwarding;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.wire.protocol.EncodedResponse;
import dev.ritsem.wire.protocol.ResponseEncoder;
import dev.ritsem.wire.protocol.WireRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the response to a forwarded request in an Envelope response. */
record ForwardedReply(ApiKeys api, short version, String account, Reply envelope) implements Reply {
  /** A response is copied here before anything is charged. A fetch has limits of its own. */
  private static final long BYTES_MAX = OperationLimit.FORWARDED_RESPONSE.bytes();

  private static final Logger log = LoggerFactory.getLogger(ForwardedReply.class);

  @Override
  public void send(ApiMessage response) {
    envelope.send(wrap(response));
  }

  @Override
  public void sendLazily(Supplier<ApiMessage> response) {
    envelope.sendLazily(() -> {
      try {
        return wrap(response.get());
      } catch (RuntimeException | Error e) {
        HeapExhaustion.report(e);
        return cannotBeWritten(e);
      }
    });
  }

  /** The envelope has an error if the response cannot be encoded. */
  // An envelope without a response would block all later ones on the broker's connection.
  private EnvelopeResponseData wrap(ApiMessage response) {
    EncodedResponse encoded;
    try {
      if (api != ApiKeys.FETCH && ResponseEncoder.exceeds(response, version, BYTES_MAX)) {
        WireRecords.releaseAll(response);
        return failure(
            "encoding the response for %s would take more than %s bytes, an eighth of the heap; request fewer items, or increase the heap"
                .formatted(account, BYTES_MAX));
      }
      encoded = ResponseEncoder.encode(api, version, 0, response);
    } catch (RuntimeException | Error e) {
      HeapExhaustion.report(e);
      WireRecords.releaseAll(response);
      return cannotBeWritten(e);
    }
    try {
      return new EnvelopeResponseData()
          .setResponseData(bytesOf(encoded).position(Integer.BYTES).slice());
    } catch (IOException e) {
      return failure("its records cannot be read: " + e.getMessage());
    } finally {
      encoded.release();
    }
  }

  private EnvelopeResponseData cannotBeWritten(Throwable fault) {
    return failure("the response for %s cannot be written: %s".formatted(account, fault));
  }

  /** All bytes in their order: records lie outside of the others. */
  private static ByteBuffer bytesOf(EncodedResponse response) throws IOException {
    if (response.slices().isEmpty()) {
      return response.inline();
    }
    ByteBuffer all = ByteBuffer.allocate(response.sizeInBytes());
    ByteBuffer inline = response.inline().duplicate();
    int end = inline.limit();
    for (int i = 0; i < response.slices().size(); i++) {
      all.put(inline.limit(response.inlineBytesBefore(i)));
      all.put(response.slices().get(i).toByteBuffer());
    }
    return all.put(inline.limit(end)).flip();
  }

  @Override
  public boolean isAbandoned() {
    return envelope.isAbandoned();
  }

  @Override
  public void hold(long bytes) {
    envelope.hold(bytes);
  }

  @Override
  public void sendNothing() {
    envelope.send(new EnvelopeResponseData().setErrorCode(ErrorCode.INVALID_REQUEST.code()));
  }

  /** The connection belongs to a broker, which has other users. */
  @Override
  public void closeConnection(String reason) {
    envelope.send(failure(reason));
  }

  private EnvelopeResponseData failure(String reason) {
    log.warn("No response to a forwarded {} request: {}", api.name, reason);
    return new EnvelopeResponseData().setErrorCode(ErrorCode.UNKNOWN_SERVER_ERROR.code());
  }
}
