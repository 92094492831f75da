package dev.ritsem.client.internal.cluster;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator of a group or transactional id. It is looked up again when the known broker is
 * not, or no longer, the coordinator.
 */
public final class CoordinatorLookup {
  private final CoordinatorType type;
  private final String key;
  private final MetadataCore metadata;
  private final Backoff backoff;
  private final Object context;
  private @Nullable BrokerAddress known;
  private boolean asking;
  private int failures;
  private long askNotBeforeMs = Long.MIN_VALUE;

  /**
   * A lookup without a result.
   *
   * @param key group or transactional id
   * @param context of the requests, for their owner
   */
  public CoordinatorLookup(
      CoordinatorType type, String key, MetadataCore metadata, Backoff backoff, Object context) {
    this.type = type;
    this.key = key;
    this.metadata = metadata;
    this.backoff = backoff;
    this.context = context;
  }

  /** Null while it is not known. */
  public @Nullable BrokerAddress coordinator() {
    return known;
  }

  /** Forgets a broker that cannot be reached or is not the coordinator. */
  public void wrong(BrokerAddress broker, long nowMs) {
    if (broker.equals(known)) {
      known = null;
      // A broker that stops, or has just become the coordinator, is not the other one at once.
      askNotBeforeMs = nowMs + backoff.pauseMs(1);
    }
  }

  public void poll(long nowMs, Consumer<OutgoingRequest> out) {
    if (known != null || asking || nowMs < askNotBeforeMs) {
      return;
    }
    asking = true;
    FindCoordinatorRequestData request =
        new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of(key));
    out.accept(
        new OutgoingRequest(
            metadata.anyBroker(),
            ConnectionPurpose.REQUESTS,
            ApiKeys.FIND_COORDINATOR,
            request,
            context));
  }

  public long wakeAtMs() {
    return known != null || asking ? Long.MAX_VALUE : askNotBeforeMs;
  }

  /**
   * Takes a response.
   *
   * @return an error that cannot be retried, or NONE
   */
  public ErrorCode onResponse(FindCoordinatorResponseData response, long nowMs) {
    asking = false;
    for (FindCoordinatorResponseData.Coordinator found : response.coordinators()) {
      ErrorCode error = ErrorCode.of(found.errorCode());
      if (error == ErrorCode.NONE) {
        failures = 0;
        known = new BrokerAddress(found.nodeId(), found.host(), found.port());
        return ErrorCode.NONE;
      }
      if (!error.retriable()) {
        return error;
      }
    }
    onFailure(nowMs);
    return ErrorCode.NONE;
  }

  public void onFailure(long nowMs) {
    asking = false;
    failures++;
    askNotBeforeMs = nowMs + backoff.pauseMs(failures);
  }
}
