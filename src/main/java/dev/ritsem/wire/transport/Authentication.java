package dev.ritsem.wire.transport;

import dev.ritsem.base.concurrent.Callbacks;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The first receiver of a dialled connection: carries the requests by which this side proves who it
 * is, and hands the connection to its owner when the broker has accepted them.
 */
final class Authentication implements FrameConnection.Receiver, ConnectionSecurity.Exchange {
  private final FrameConnection connection;
  private final FrameConnection.Receiver owner;
  private final PendingCalls calls = new PendingCalls("");

  /** What the broker serves before authentication; requested when there is something to send. */
  private @Nullable CompletableFuture<AgreedVersions> versions;

  /**
   * @param versions null if they are not known yet; a broker does not tell them after the end of a
   *     session
   */
  Authentication(
      FrameConnection connection,
      FrameConnection.Receiver owner,
      @Nullable AgreedVersions versions) {
    this.connection = connection;
    this.owner = owner;
    this.versions = versions == null ? null : CompletableFuture.completedFuture(versions);
  }

  void begin(ConnectionSecurity security, BrokerAddress broker) {
    Callbacks.onComplete(
        security.authenticate(this, broker),
        (done, failure) -> connection.execute(() -> end(failure)));
  }

  private void end(@Nullable Throwable failure) {
    if (failure != null) {
      Throwable cause = failure;
      while (cause.getCause() != null && !(cause instanceof AuthenticationException)) {
        cause = cause.getCause();
      }
      if (cause instanceof AuthenticationException rejection) {
        owner.onRejected(rejection);
      }
      connection.close(BrokerConnector.reason(failure));
    } else if (!connection.isClosed()) {
      connection.handTo(owner);
      owner.onOpened();
    }
  }

  @Override
  public CompletionStage<ApiMessage> send(ApiKeys api, ApiMessage request) {
    CompletableFuture<AgreedVersions> agreed = versions;
    if (agreed == null) {
      agreed =
          send(ApiKeys.API_VERSIONS, new ApiVersionsRequestData(), (short) 0)
              .thenApply(offered -> new AgreedVersions((ApiVersionsResponseData) offered));
      versions = agreed;
    }
    return agreed.thenCompose(
        known -> send(api, request, known.best(api, api.latestVersion(false))));
  }

  private CompletableFuture<ApiMessage> send(ApiKeys api, ApiMessage request, short version) {
    PendingCall call = new PendingCall(api, request, version, Long.MAX_VALUE);
    connection.execute(() -> calls.send(call, version, connection));
    return call.answer;
  }

  @Override
  public void onSession(long lifetimeMs) {
    connection.execute(() -> owner.onSession(lifetimeMs));
  }

  @Override
  public void onRejected(AuthenticationException failure) {
    owner.onRejected(failure);
  }

  @Override
  public void onFrame(ByteBuf holder, int start, int length) {
    calls.onFrame(holder, start, length);
  }

  @Override
  public void onClosed(String reason) {
    calls.failAll(new DisconnectException(reason));
    owner.onClosed(reason);
  }
}
