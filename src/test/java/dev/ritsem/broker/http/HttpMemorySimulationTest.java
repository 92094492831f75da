package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Real HTTP connections that compete for a small memory budget. Bytes arrive, handlers end or fail,
 * and clients read, stall or leave in a seeded order. A modest user is always served, the bodies
 * that handlers and queues hold are charged, and in the end nothing is charged or counted any more.
 */
@ExtendWith(QuietLogs.class)
@Tag("pre-merge")
class HttpMemorySimulationTest {
  private static final int BUDGET_BYTES = 200_000;
  private static final int HEAVY_BYTES_MAX = 60_000;
  private static final int MODEST_BYTES_MAX = 500;
  private static final int PENDING_OF_USER_MAX = 6;
  private static final int HEAVY_USERS = 2;
  private static final String MODEST = "10.0.0.100";

  private enum Mechanism {
    SHED,
    REFUSED_FOR_MEMORY,
    REFUSED_FOR_PENDING_REQUESTS,
    REFUSED_FOR_A_LATE_TURN
  }

  private final Set<Mechanism> reached = EnumSet.noneOf(Mechanism.class);
  private final HttpLogin login =
      HttpLogin.of(
          NodeSettings.of(Map.of("listeners", "PLAINTEXT://localhost:0")),
          (user, mechanism) -> null,
          SystemClock.INSTANCE);

  @Test
  void onlyHeavyUsersLoseAndNothingLeaks() {
    Seeds.forEach(
        getClass(),
        Integer.getInteger("ritsem.simulation.seeds", 40),
        seed -> new Server(Seeds.random(Seeds.scramble(seed))).run());

    if (!Seeds.isReplay()) {
      assertThat(reached).containsExactly(Mechanism.values());
    }
  }

  private final class Server {
    private final Random random;
    private final MemoryBudget memory = new MemoryBudget(BUDGET_BYTES);
    private final UserLimit pending = new UserLimit("pending requests", 100, PENDING_OF_USER_MAX);
    private final BodyTurns bodies = new BodyTurns(HEAVY_BYTES_MAX);
    private final List<Client> clients = new ArrayList<>();

    /** What other threads have yet to do. */
    private final List<Runnable> tasks = new ArrayList<>();

    /** The ends of handlers, which wait for brokers. */
    private final List<Runnable> handlers = new ArrayList<>();

    /** The bytes of the bodies whose handlers have not ended, by user. */
    private final Map<String, Long> handledBytes = new HashMap<>();

    private final HttpConnection.Parts parts;

    Server(Random random) {
      this.random = random;
      this.parts =
          new HttpConnection.Parts(
              new HttpRoutes(routes()),
              new HttpUsers(
                  login,
                  new HttpSessions(random, SystemClock.INSTANCE),
                  new FairExecutor(tasks::add, 1),
                  FairExecutor.inOrder(tasks::add),
                  0),
              new SiteCheck(Set.of("localhost"), Set.of(), true),
              new OpenConnections(),
              UserThreads.allButOne(tasks::add, 8, () -> 0),
              pending,
              memory.transients(),
              bodies,
              null);
    }

    private List<HttpRoute> routes() {
      UserTurns turns = new UserTurns();
      HttpRoute whole =
          turns.of(
              HttpRoute.change(HttpMethod.POST, "/whole", "Works.", HEAVY_BYTES_MAX)
                  .answerLater(this::work));
      return List.of(
          whole.answering(call -> holdingBody(call, whole)),
          HttpRoute.change(HttpMethod.POST, "/parts", "Responds to each part.", HEAVY_BYTES_MAX)
              .receivedInParts()
              .answer(call -> new HttpReply.Dialogue("text/plain", part -> reply(call.owner()))));
    }

    private CompletionStage<HttpReply> holdingBody(HttpCall call, HttpRoute path) {
      long bytes = call.body().length;
      clients.get(Integer.parseInt(call.header("Client").orElseThrow())).handledBytes = bytes;
      handledBytes.merge(call.owner(), bytes, Long::sum);
      return path.answer()
          .apply(call)
          .whenComplete((reply, failure) -> handledBytes.merge(call.owner(), -bytes, Long::sum));
    }

    private void assertBodiesAreCharged() {
      Map<String, Long> charged = memory.transients().byOwner();
      handledBytes.forEach((user, bytes) ->
          assertThat(charged.getOrDefault(user, 0L))
              .as("charged to %s, for the bodies of its handlers", user)
              .isGreaterThanOrEqualTo(bytes));
      clients.forEach(client -> client.assertQueuedBodyWasCharged(charged));
    }

    private CompletionStage<HttpReply> work(HttpCall call) {
      String user = call.owner();
      return new UserMemory(memory)
          .during(
              user,
              size(user),
              () -> later(user, () -> HttpReply.text("text/plain", "x".repeat(size(user)))));
    }

    private CompletionStage<HttpReply.PartReply> reply(String user) {
      return later(
          user, () -> new HttpReply.PartReply(ByteBuffer.allocate(size(user)), size(user), false));
    }

    private <T> CompletionStage<T> later(String user, Supplier<T> result) {
      CompletableFuture<T> done = new CompletableFuture<>();
      handlers.add(
          !user.contains(MODEST) && random.nextInt(8) == 0
              ? () -> done.completeExceptionally(HttpException.notFound("it"))
              : () -> done.complete(result.get()));
      return done;
    }

    private int size(String user) {
      return 1 + random.nextInt(user.contains(MODEST) ? MODEST_BYTES_MAX : HEAVY_BYTES_MAX);
    }

    void run() {
      Client modest = new Client(this, MODEST);
      clients.add(modest);
      for (int count = random.nextInt(4, 24); count > 0; count--) {
        clients.add(new Client(this, heavy(random.nextInt(HEAVY_USERS))));
      }
      int handlerSlowness = 1 + random.nextInt(20);
      for (List<Runnable> steps = steps();
          !steps.isEmpty() || !handlers.isEmpty();
          steps = steps()) {
        if (steps.isEmpty() || (!handlers.isEmpty() && random.nextInt(handlerSlowness) == 0)) {
          handlers.remove(random.nextInt(handlers.size())).run();
        } else if (random.nextInt(30) == 0) {
          clients.get(random.nextInt(1, clients.size())).misbehave();
        } else {
          steps.get(random.nextInt(steps.size())).run();
        }
        assertBodiesAreCharged();
      }

      assertThat(modest.channel.isOpen()).as("the modest user is connected").isTrue();
      assertThat(modest.statuses).containsExactly("200", "200", "200");
      assertThat(clients)
          .filteredOn(client -> client.channel.isOpen() && client.isWaiting())
          .as("clients that wait although nothing can make progress")
          .isEmpty();
      assertNothingIsHeld();
      if (memory.transients().lostClaims() > 0) {
        reached.add(Mechanism.SHED);
      }
      clients.forEach(client -> client.channel.finishAndReleaseAll());
    }

    private void assertNothingIsHeld() {
      assertThat(memory.heaviest(1)).as("charged in the end").isEmpty();
      for (int user = 0; user < HEAVY_USERS; user++) {
        for (int i = 0; i < PENDING_OF_USER_MAX; i++) {
          pending.add(heavy(user));
        }
        assertThat(bodies.enter(heavy(user), HEAVY_BYTES_MAX).begun()).isCompleted();
      }
    }

    private static String heavy(int user) {
      return "10.0.0." + (1 + user);
    }

    private List<Runnable> steps() {
      List<Runnable> steps = new ArrayList<>();
      if (!tasks.isEmpty()) {
        steps.add(() -> tasks.remove(random.nextInt(tasks.size())).run());
      }
      clients.forEach(client -> client.addPossibleSteps(steps));
      return steps;
    }
  }

  /** The server's end of a connection, with the socket: a write ends when the client reads it. */
  private final class Client extends ChannelOutboundHandlerAdapter {
    private static final int REQUESTS = 3;

    private final Server server;
    private final String address;
    private final EmbeddedChannel channel;
    private final Deque<ChannelPromise> unread = new ArrayDeque<>();
    private final List<String> statuses = new ArrayList<>();
    private ByteBuf unsent = Unpooled.EMPTY_BUFFER;
    private int requests;

    /** The body that a handler has got in this step; 0 if none has. */
    private long handledBytes;

    /** The least that its user was charged since the connection has closed. */
    private long chargedSinceCloseMin = Long.MAX_VALUE;

    Client(Server server, String address) {
      this.server = server;
      this.address = address;
      this.channel =
          new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
              return new InetSocketAddress(address, 1_000);
            }
          };
      channel.freezeTime();
      channel.pipeline().addLast(this);
      HttpDecoding.addTo(channel.pipeline());
      channel.pipeline().addLast(new FlowControlHandler(), new HttpConnection(server.parts));
      channel.pipeline().fireChannelActive();
      channel.closeFuture().addListener(closed -> failWrites());
    }

    @Override
    public String toString() {
      return "%s with %s requests, the statuses %s and %s unsent bytes"
          .formatted(address, requests, statuses, unsent.readableBytes());
    }

    boolean isWaiting() {
      return statuses.size() < requests;
    }

    /** A body that reaches its handler after the close was in a queue all that time. */
    void assertQueuedBodyWasCharged(Map<String, Long> charged) {
      assertThat(chargedSinceCloseMin)
          .as("charged to %s while its body waited for a worker", address)
          .isGreaterThanOrEqualTo(handledBytes);
      handledBytes = 0;
      if (!channel.isOpen()) {
        chargedSinceCloseMin = Math.min(chargedSinceCloseMin, charged.getOrDefault(address, 0L));
      }
    }

    void addPossibleSteps(List<Runnable> steps) {
      if (channel.hasPendingTasks()) {
        steps.add(channel::runPendingTasks);
      }
      if (!unread.isEmpty()) {
        steps.add(() -> unread.remove().trySuccess());
      }
      if (channel.isOpen() && channel.config().isAutoRead()) {
        if (unsent.isReadable()) {
          steps.add(this::send);
        } else if (!isWaiting() && unread.isEmpty() && requests < REQUESTS) {
          steps.add(this::begin);
        }
      }
    }

    private void begin() {
      requests++;
      int length = server.size(address);
      String path = server.random.nextInt(4) == 0 ? "/parts" : "/whole";
      unsent =
          Unpooled.copiedBuffer(
              "POST %s HTTP/1.1\r\nHost: localhost\r\nClient: %s\r\nContent-Length: %s\r\n\r\n%s"
                  .formatted(path, server.clients.indexOf(this), length, "x".repeat(length)),
              StandardCharsets.US_ASCII);
      send();
    }

    private void send() {
      int count = Math.min(unsent.readableBytes(), server.size(address));
      channel.writeInbound(unsent.readRetainedSlice(count));
    }

    /** Leaves, or takes so long that a time limit may be reached. */
    void misbehave() {
      if (server.random.nextInt(3) == 0) {
        var _ = channel.pipeline().close();
      } else {
        channel.advanceTimeBy(server.random.nextInt(25), TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
      }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      ByteBuf bytes = (ByteBuf) message;
      note(bytes.toString(0, Math.min(1_000, bytes.readableBytes()), StandardCharsets.US_ASCII));
      ReferenceCountUtil.release(message);
      unread.add(promise);
      if (!channel.isOpen()) {
        failWrites();
      }
    }

    private void failWrites() {
      while (!unread.isEmpty()) {
        unread.remove().tryFailure(new ClosedChannelException());
      }
    }

    private void note(String text) {
      if (text.startsWith("HTTP/1.1 ")) {
        statuses.add(text.split(" ", 3)[1]);
      }
      if (text.contains("no memory for more")) {
        reached.add(Mechanism.REFUSED_FOR_MEMORY);
      } else if (text.contains("per-user limit")) {
        reached.add(Mechanism.REFUSED_FOR_PENDING_REQUESTS);
      } else if (text.contains("still being processed")) {
        reached.add(Mechanism.REFUSED_FOR_A_LATE_TURN);
      }
    }
  }
}
