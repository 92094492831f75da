package dev.ritsem.wire.transport;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** A request and its response. Used on its connection's event loop. */
final class PendingCall {
  final ApiKeys api;
  final ApiMessage request;
  final CompletableFuture<ApiMessage> answer = new CompletableFuture<>();

  /** At which it may be sent. */
  final short highestVersion;

  /** The deadline of the response, on the clock's nanosecond scale. */
  final long deadlineNanos;

  /** Set when it is sent. */
  short version;

  int correlationId;

  PendingCall(ApiKeys api, ApiMessage request, short highestVersion, long deadlineNanos) {
    this.api = api;
    this.request = request;
    this.highestVersion = highestVersion;
    this.deadlineNanos = deadlineNanos;
  }

  /** A produce request with acks=0 is never answered. */
  static boolean expectsAnswer(ApiMessage request) {
    return !(request instanceof ProduceRequestData produce) || produce.acks() != 0;
  }

  /** How long the broker may wait on purpose before it answers, in ms. */
  static int waitMs(ApiMessage request) {
    if (request instanceof ShareFetchRequestData fetch) {
      return fetch.maxWaitMs();
    }
    return request instanceof FetchRequestData fetch ? fetch.maxWaitMs() : 0;
  }
}
