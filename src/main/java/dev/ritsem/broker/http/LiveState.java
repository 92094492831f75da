package dev.ritsem.broker.http;

import dev.ritsem.base.Sha256;
import dev.ritsem.base.concurrent.Callbacks;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * Sends a state to one client whenever it has changed, and {@code alive} whenever it has not. So a
 * client that receives neither for some seconds knows that the state may be wrong. There is one
 * computation at a time, and none for a client that has not received the state before.
 */
final class LiveState {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private static final byte[] NOTHING = "{}".getBytes(StandardCharsets.UTF_8);

  private final HttpCall call;
  private final @Nullable AclOperation permission;
  private final Function<HttpCall, CompletionStage<?>> state;
  private final EventStream stream;

  /** Needs no lock: an update schedules the next one only after it has sent its event. */
  private byte[] lastHash = {};

  /**
   * @param permission what the user must be allowed to do on the cluster
   */
  LiveState(
      HttpCall call,
      @Nullable AclOperation permission,
      Function<HttpCall, CompletionStage<?>> state,
      EventStream stream) {
    this.call = call;
    this.permission = permission;
    this.state = state;
    this.stream = stream;
  }

  /** Computes the state, sends it if it is new, and so on. */
  void update() {
    if (permission != null && !call.access().allowsQuietlyOnCluster(permission)) {
      // A page may stay open for days. The browser connects again, and gets the reason.
      stream.end();
      return;
    }
    if (!stream.isReady()) {
      stream.later(INTERVAL, this::update);
      return;
    }
    CompletableFuture<byte[]> computed = compute().toCompletableFuture();
    // Timers outlast the computation, so they must not refer to its result.
    showWaiting(computed.handle((json, failure) -> true));
    Callbacks.logFailure(
        computed.handle((json, failure) -> {
          if (failure == null) {
            send("state", json);
          } else {
            sendFault(HttpException.logged(failure).getMessage());
          }
          stream.later(INTERVAL, this::update);
          return null;
        }));
  }

  /** A client can tell a node that waits for others from one that has died. */
  private void showWaiting(CompletableFuture<Boolean> computed) {
    if (!computed.isDone()) {
      stream.later(
          INTERVAL,
          () -> {
            if (!computed.isDone()) {
              stream.send("waiting", NOTHING);
              showWaiting(computed);
            }
          });
    }
  }

  private void sendFault(@Nullable String error) {
    send("fault", HttpReply.jsonBytes(Map.of("error", "" + error)));
  }

  // A view that throws must not end the updates: the next one may succeed.
  private CompletionStage<byte[]> compute() {
    try {
      return call.updating(update -> state.apply(update).thenApply(HttpReply::jsonBytes));
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void send(String name, byte[] json) {
    byte[] hash = Sha256.of(json);
    if (Arrays.equals(lastHash, hash)) {
      stream.send("alive", NOTHING);
    } else {
      lastHash = hash;
      stream.send(name, json);
    }
  }
}
