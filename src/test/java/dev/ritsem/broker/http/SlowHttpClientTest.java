package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that take their time, in the channel's own time. */
class SlowHttpClientTest {
  private static final int LIMIT_S = 100;

  private static final int RESPONSE_BYTES = 100;
  private static final long HELD_BYTES = 10_000_000;

  private final SharedBudget<String> memory = new SharedBudget<>(3 * RESPONSE_BYTES);

  private final CompletableFuture<HttpReply> late = new CompletableFuture<>();

  private InetAddress client = InetAddress.getLoopbackAddress();
  private UserThreads workers = UserThreads.allButOne(Runnable::run, 8, () -> 0);

  private final EmbeddedChannel channel =
      new EmbeddedChannel() {
        @Override
        protected SocketAddress remoteAddress0() {
          return new InetSocketAddress(client, 1_000);
        }
      };

  /** Serves the channel with a connection of the HTTP server. */
  private void open() {
    channel.freezeTime();
    channel.pipeline().addLast(new HttpServerCodec(), new HttpConnection(parts()));
    channel.pipeline().fireChannelActive();
  }

  private HttpConnection.Parts parts() {
    HttpLogin login =
        HttpLogin.of(
            NodeSettings.of(Map.of("listeners", "PLAINTEXT://localhost:0")),
            (user, mechanism) -> null,
            SystemClock.INSTANCE);
    return new HttpConnection.Parts(
        new HttpRoutes(
            List.of(
                HttpRoute.get("/text", "A text.")
                    .forEveryone()
                    .answer(call -> HttpReply.text("text/plain", "x".repeat(RESPONSE_BYTES))),
                HttpRoute.get("/long", "A long text.")
                    .forEveryone()
                    .answer(call ->
                        new HttpReply.LongText("text/plain", List.of("x").iterator(), HELD_BYTES)),
                HttpRoute.get("/events", "An event.")
                    .forEveryone()
                    .answer(call ->
                        new HttpReply.Events(
                            stream -> stream.send("event", new byte[RESPONSE_BYTES]))),
                HttpRoute.get("/late", "A reply that takes time.").answerLater(call -> late),
                HttpRoute.get("/fault", "An error.")
                    .answer(call -> {
                      throw HttpException.badRequest("x");
                    }))),
        new HttpUsers(
            login,
            new HttpSessions(Seeds.random(1), SystemClock.INSTANCE),
            new FairExecutor(Runnable::run, 1),
            FairExecutor.inOrder(Runnable::run),
            0),
        new SiteCheck(Set.of("localhost"), Set.of(), true),
        new OpenConnections(),
        workers,
        new UserLimit("requests", 1, 1),
        memory,
        new BodyTurns(1),
        null);
  }

  private void pass() {
    channel.advanceTimeBy(1, TimeUnit.SECONDS);
    channel.runScheduledPendingTasks();
  }

  private void send(String text) {
    channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
  }

  @Test
  void theHeadersHaveATimeLimitHoweverManyBytesCome() {
    open();
    int seconds = 0;
    while (channel.isOpen() && seconds < LIMIT_S) {
      send("G");
      pass();
      seconds++;
    }

    assertThat(seconds).isEqualTo(30);
  }

  @Test
  void aResponseThatIsNeverReadHasATimeLimit() {
    channel.pipeline().addLast(new FullSocket());
    open();
    send("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
    int seconds = 0;
    while (channel.isOpen() && seconds < LIMIT_S) {
      pass();
      seconds++;
    }

    assertThat(seconds).isEqualTo(60);
  }

  @Test
  void aResponseTakesMemoryUntilItIsReceived() {
    channel.pipeline().addLast(new FullSocket());
    open();
    send("GET /text HTTP/1.1\r\nHost: localhost\r\n\r\n");
    channel.runPendingTasks();
    assertThat(memory.used()).isEqualTo(RESPONSE_BYTES);

    memory.claim("another", RESPONSE_BYTES, () -> {});
    memory.claim("127.0.0.1", RESPONSE_BYTES, () -> {});
    assertThat(channel.isOpen()).isTrue();
    memory.claim("127.0.0.1", RESPONSE_BYTES, () -> {});

    assertThat(channel.isOpen()).as("the oldest response of the client with the most").isFalse();
    assertThat(memory.used()).isEqualTo(3 * RESPONSE_BYTES);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/text", "/long", "/events"})
  void anEvictedConnectionDoesNotWaitForItsEncryption(String path) {
    memory.limitTo(10 * HELD_BYTES);
    channel.pipeline().addLast(new FullSocket(), new WaitingTls());
    open();
    send("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
    channel.runPendingTasks();
    assertThat(channel.isOpen()).isTrue();

    memory.limitTo(0);

    assertThat(channel.isOpen()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/missing", "/fault"})
  void anErrorTakesMemoryUntilItIsReceived(String path) {
    channel.pipeline().addLast(new FullSocket());
    open();
    send("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
    channel.runPendingTasks();
    assertThat(memory.used()).isPositive();

    var _ = channel.close();

    assertThat(memory.used()).isZero();
  }

  static List<HttpReply> replies() {
    return List.of(
        HttpReply.text("text/plain", "x"),
        new HttpReply.LongText("text/plain", List.of("x").iterator(), HELD_BYTES),
        new HttpReply.Events(stream -> stream.send("event", new byte[RESPONSE_BYTES])),
        new HttpReply.Dialogue("text/plain", part -> new CompletableFuture<>()));
  }

  @ParameterizedTest
  @MethodSource("replies")
  void aReplyForAClosedConnectionTakesNoMemory(HttpReply reply) {
    memory.limitTo(HELD_BYTES);
    open();
    send("GET /late HTTP/1.1\r\nHost: localhost\r\n\r\n");
    var _ = channel.close();
    SharedBudget<String>.Claim other = memory.claim("bob", HELD_BYTES - 10_000, () -> {});

    late.complete(reply);
    channel.runPendingTasks();

    assertThat(memory.byOwner()).containsOnlyKeys("bob");
    assertThat(other.isLost()).isFalse();
  }

  @Test
  void aReadIsSkippedIfItsClientLeavesBeforeAWorkerIsFree() {
    List<Runnable> threads = new ArrayList<>();
    workers = UserThreads.allButOne(threads::add, 2, () -> 0);
    open();
    send("GET /late HTTP/1.1\r\nHost: localhost\r\n\r\n");
    var _ = channel.close();

    threads.get(0).run();

    assertThat(late.getNumberOfDependents()).isZero();
  }

  @Test
  void anonymousClientsOfOneIpv6NetworkShareTheirWorkers() throws Exception {
    List<Runnable> threads = new ArrayList<>();
    workers = UserThreads.allButOne(threads::add, 2, () -> 0);
    workers.of("2001:db8:0:0:0:0:0:0").execute(() -> {});
    client = InetAddress.getByName("2001:db8::7");
    open();

    send("GET /fault HTTP/1.1\r\nHost: localhost\r\n\r\n");
    channel.runPendingTasks();

    assertThat(threads).hasSize(1);
    threads.get(0).run();
    assertThat(threads).hasSize(2);
  }

  @Test
  void aLongTextTakesMemoryWhileItIsSent() {
    channel.pipeline().addLast(new FullSocket());
    open();
    send("GET /long HTTP/1.1\r\nHost: localhost\r\n\r\n");
    channel.runPendingTasks();

    assertThat(channel.isOpen()).as("the budget is smaller than one part").isFalse();
  }

  @Test
  void aLongTextIsChargedWithWhatItHolds() {
    memory.limitTo(10 * HELD_BYTES);
    leaveALongTextUnread();

    assertThat(memory.used()).isGreaterThan(HELD_BYTES);
  }

  @Test
  void aLongTextThatHoldsMoreThanTheBudgetIsSentWhateverAnotherUserClaims() {
    memory.limitTo(HELD_BYTES - 1);
    leaveALongTextUnread();
    for (int i = 0; i < 100; i++) {
      var _ = memory.claim("eve", HELD_BYTES / 50, () -> {});
    }

    assertThat(channel.isOpen()).isTrue();
    assertThat(memory.byOwner().values()).allMatch(bytes -> bytes > HELD_BYTES / 3);
  }

  private void leaveALongTextUnread() {
    channel.pipeline().addLast(new FullSocket());
    open();
    send("GET /long HTTP/1.1\r\nHost: localhost\r\n\r\n");
    channel.runPendingTasks();
  }

  @Test
  void pipelinedRequestsAreAnsweredInDifferentRoundsOfTheLoop() {
    open();
    channel.pipeline().addAfter("HttpServerCodec#0", null, new FlowControlHandler());
    String request = "GET /missing HTTP/1.1\r\nHost: localhost\r\n\r\n";

    channel
        .pipeline()
        .fireChannelRead(Unpooled.copiedBuffer(request.repeat(3), StandardCharsets.US_ASCII));
    assertThat(channel.outboundMessages()).as("one head and body").hasSize(2);

    channel.runPendingTasks();
    assertThat(channel.outboundMessages()).hasSize(6);
    channel.finishAndReleaseAll();
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET /text", "GET /fault", "GET /missing", "POST /login", "POST /logout"})
  void theSocketIsReadNoFasterThanPipelinedRequestsAreAnswered(String line) {
    memory.limitTo(1_000_000);
    PipeliningClient socket = new PipeliningClient(line);
    channel.pipeline().addLast(socket);
    HttpDecoding.addTo(channel.pipeline());
    channel.pipeline().addLast(new FlowControlHandler(), new HttpConnection(parts()));

    for (int round = 0; round < 20; round++) {
      socket.sendIfAsked();
      assertThat(socket.requests - socket.responses).isLessThanOrEqualTo(400);
      socket.receive();
      channel.runPendingTasks();
    }

    assertThat(channel.isOpen()).isTrue();
    assertThat(socket.responses).isGreaterThan(5);
    channel.finishAndReleaseAll();
  }

  /** Has 200 more requests whenever the server reads. */
  private final class PipeliningClient extends ChannelOutboundHandlerAdapter {
    private final String request;
    private final List<ChannelPromise> unread = new ArrayList<>();
    private boolean isAsked = true;
    private int requests;
    private int responses;

    PipeliningClient(String line) {
      this.request = line + " HTTP/1.1\r\nHost: localhost\r\nAuthorization: x\r\n\r\n";
    }

    @Override
    public void read(ChannelHandlerContext context) {
      isAsked = true;
    }

    @Override
    public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
      responses += ((ByteBuf) bytes).toString(StandardCharsets.US_ASCII).startsWith("HTTP") ? 1 : 0;
      ReferenceCountUtil.release(bytes);
      unread.add(promise);
    }

    void sendIfAsked() {
      if (isAsked) {
        isAsked = false;
        requests += 200;
        send(request.repeat(200));
      }
    }

    void receive() {
      List<ChannelPromise> received = List.copyOf(unread);
      unread.clear();
      received.forEach(ChannelPromise::trySuccess);
    }
  }

  /** TLS keeps a connection open for a while whose client does not read. */
  private static final class WaitingTls extends ChannelOutboundHandlerAdapter {
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {}
  }

  /** The client's buffers are full: nothing is ever written. */
  private static final class FullSocket extends ChannelOutboundHandlerAdapter {
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      ReferenceCountUtil.release(message);
    }
  }
}
