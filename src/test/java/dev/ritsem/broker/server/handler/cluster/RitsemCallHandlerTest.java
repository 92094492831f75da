package dev.ritsem.broker.server.handler.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.broker.security.access.EnvelopeUser;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.calls.RitsemCalls.Empty;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

class RitsemCallHandlerTest {
  private static final RitsemCall<Empty, Empty> CALL =
      new RitsemCall<>("Slow", 0, AclOperation.CLUSTER_ACTION, Empty.class, Empty.class);

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final Queue<Runnable> pool = new ArrayDeque<>();
  private final List<String> begun = new ArrayList<>();
  private final CompletableFuture<Empty> result = new CompletableFuture<>();
  private final List<Short> errors = new ArrayList<>();
  private final RitsemCallHandler handler =
      new RitsemCallHandler(new UserThreads(pool::add, 2, () -> 0))
          .addAsync(
              CALL,
              (empty, user) -> {
                begun.add(user.account());
                return result;
              });
  private boolean isClosed;

  private record Client(String listenerName, ScheduledExecutorService eventLoop)
      implements Connection {}

  private final class ClientReply implements Reply {
    @Override
    public void send(ApiMessage response) {
      errors.add(((EnvelopeResponseData) response).errorCode());
    }

    @Override
    public boolean isAbandoned() {
      return isClosed;
    }

    @Override
    public void sendNothing() {
      throw new AssertionError("no response");
    }

    @Override
    public void closeConnection(String reason) {
      throw new AssertionError(reason);
    }
  }

  @Test
  void aFloodOfOneUserWaitsOnlyForItself() {
    for (int i = 0; i < 50; i++) {
      call("mallory");
    }
    call("ada");
    runAll();

    assertThat(begun).containsExactlyInAnyOrder("User:mallory", "User:mallory", "User:ada");

    result.complete(new Empty());
    runAll();

    assertThat(errors).hasSize(51).containsOnly(ErrorCode.NONE.code());
  }

  @Test
  void abandonedCallsAreNeitherBegunNorEncoded() {
    for (int i = 0; i < 50; i++) {
      call("mallory");
    }
    runAll();

    isClosed = true;
    result.complete(new Empty());
    runAll();

    assertThat(begun).hasSize(2);
    assertThat(errors).hasSize(50).containsOnly(ErrorCode.REQUEST_TIMED_OUT.code());
  }

  private void call(String name) {
    EnvelopeUser user =
        new EnvelopeUser(new KafkaPrincipal("User", name), InetAddress.getLoopbackAddress());
    Client client = new Client("PLAINTEXT", channel.eventLoop());
    handler.handle(
        user.addTo(CALL.request(new Empty())),
        new RequestContext(client, ApiKeys.ENVELOPE, (short) 0, 1, "client", false),
        new ClientReply());
  }

  private void runAll() {
    while (!pool.isEmpty()) {
      pool.remove().run();
      channel.runPendingTasks();
    }
  }
}
