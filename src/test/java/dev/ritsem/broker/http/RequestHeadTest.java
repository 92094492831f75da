package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.RetainedHeap;
import dev.ritsem.testing.Seeds;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a request keeps is charged for as long as it is kept. */
class RequestHeadTest {
  private static final int MANY = 190;
  private static final int LARGE_BYTES_MIN = 50_000;
  private static final int BODY_BYTES = 32 << 20;

  private final SharedBudget<String> memory = new SharedBudget<>(400_000);
  private final CompletableFuture<HttpReply> work = new CompletableFuture<>();

  /** The tasks that wait for a worker. */
  private final Queue<Runnable> queued = new ArrayDeque<>();

  private final List<WeakReference<Object>> made = new ArrayList<>();
  private final HttpConnection.Parts parts =
      new HttpConnection.Parts(
          new HttpRoutes(
              List.of(
                  HttpRoute.get("/slow", "Waits.").answerLater(call -> work),
                  HttpRoute.get("/probe", "Waits too.").forEveryone().answerLater(call -> work),
                  HttpRoute.get("/live", "Streams.").live(call -> work),
                  HttpRoute.get("/idle", "Streams nothing.")
                      .answer(call -> new HttpReply.Events(stream -> {})),
                  HttpRoute.get("/events", "Streams with its request.")
                      .answer(call -> new HttpReply.Events(watched(stream -> call.parts()))),
                  HttpRoute.get("/text", "Sends a long text.")
                      .answer(call ->
                          new HttpReply.LongText(
                              "text/plain", watched(List.of("a").iterator()), 1)),
                  HttpRoute.change(HttpMethod.POST, "/body", "Waits.", BODY_BYTES)
                      .answerLater(call -> work),
                  HttpRoute.get("/denied", "Asks for a login.")
                      .answerLater(call ->
                          CompletableFuture.failedFuture(
                              new HttpException(HttpException.UNAUTHORIZED, "log in"))))),
          new HttpUsers(
              HttpLogin.of(
                  NodeSettings.of(Map.of("listeners", "PLAINTEXT://localhost:0")),
                  (user, mechanism) -> null,
                  SystemClock.INSTANCE),
              new HttpSessions(Seeds.random(1), SystemClock.INSTANCE),
              new FairExecutor(Runnable::run, 1),
              FairExecutor.inOrder(Runnable::run),
              3_600_000),
          new SiteCheck(Set.of("localhost"), Set.of(), true),
          new OpenConnections(),
          UserThreads.allButOne(queued::add, 8, () -> 0),
          new UserLimit("pending requests", 100, 100),
          memory,
          new BodyTurns(1_000),
          null);

  @Test
  void aPendingRequestIsChargedAfterItsClientHasLeft() {
    staysChargedUntilTheWorkEnds(send(request("/slow", MANY)));
  }

  @Test
  void theWorkOfAStreamIsChargedAfterItsClientHasLeft() {
    staysChargedUntilTheWorkEnds(send(request("/live", MANY)));
  }

  private void staysChargedUntilTheWorkEnds(EmbeddedChannel channel) {
    leave(channel);
    assertThat(memory.used()).isGreaterThan(LARGE_BYTES_MIN);

    work.completeExceptionally(HttpException.notFound("it"));
    channel.runPendingTasks();
    assertThat(memory.used()).isZero();
  }

  @Test
  void aPendingProbeKeepsNothingOfAClientThatHasLeft() {
    List<WeakReference<Object>> parts = abandonedProbe();
    System.gc();

    assertThat(parts).allMatch(part -> part.refersTo(null));
    assertThat(memory.used()).isZero();
  }

  private List<WeakReference<Object>> abandonedProbe() {
    HttpRequest request = request("/probe", 0);
    String header = "a".repeat(24_000);
    request.headers().set("Authorization", header);
    EmbeddedChannel channel = send(request);
    leave(channel);
    return List.of(new WeakReference<>(header), new WeakReference<>(channel));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/events", "/text"})
  void aResponseThatWaitsForAWorkerIsDroppedWithItsConnection(String path) {
    memory.limitTo(10_000_000);
    EmbeddedChannel channel = sendToBusyWorkers(request(path, 0));
    queued.remove().run();
    channel.runPendingTasks();

    leave(channel);
    System.gc();

    assertThat(queued).hasSize(1);
    assertThat(made).singleElement().matches(response -> response.refersTo(null));
  }

  @Test
  void aBodyThatWaitsForAWorkerIsFreedByItsEviction() {
    memory.limitTo(2L * BODY_BYTES);
    HttpRequest request =
        request("/body", 0).setMethod(io.netty.handler.codec.http.HttpMethod.POST);
    EmbeddedChannel channel = sendToBusyWorkers(request);

    long kept =
        RetainedHeap.growthBy(() -> {
          channel.writeInbound(
              new DefaultLastHttpContent(Unpooled.wrappedBuffer(new byte[BODY_BYTES])));
          memory.limitTo(1_000);
        });

    assertThat(queued).hasSize(1);
    assertThat(kept).isLessThan(BODY_BYTES / 2);
  }

  @Test
  void aProbeThatStaysIsAnswered() {
    EmbeddedChannel channel = send(request("/probe", 0));

    work.complete(HttpReply.json("live"));
    channel.runPendingTasks();

    HttpResponse response = channel.readOutbound();
    assertThat(response.status().code()).isEqualTo(200);
  }

  @Test
  void anIdleStreamIsChargedUntilItsClientLeaves() {
    EmbeddedChannel channel = send(request("/idle", MANY));
    assertThat(memory.used()).isGreaterThan(LARGE_BYTES_MIN);

    leave(channel);
    assertThat(memory.used()).isZero();
  }

  @Test
  void onlyLargeHeadsAreRefused() {
    for (int sent = 0; sent < 5; sent++) {
      leave(send(request("/slow", MANY)));
    }

    HttpResponse refusal = send(request("/slow", MANY)).readOutbound();
    HttpResponse ordinary = send(request("/idle", 10)).readOutbound();

    assertThat(refusal).extracting(response -> response.status().code()).isEqualTo(429);
    assertThat(ordinary.status().code()).isEqualTo(200);
  }

  @Test
  void largeHeadsLeaveTheReserveToOthers() {
    SharedBudget<String> node = new MemoryBudget(116_000_000).transients();
    RequestHead large = new RequestHead(110_000, node, parts.pending());
    for (int user = 0; user < 50; user++) {
      for (int sent = 0; sent < 256; sent++) {
        String name = "heavy" + user;
        Throwable _ = catchThrowable(() -> large.pin(name));
      }
    }

    assertThat(node.tryPin("light", 6_000_000)).isNotNull();
    assertThat(large.pin("with a large token").amount()).isPositive();
  }

  @Test
  void aDelayedRefusalEndsWithItsConnection() {
    HttpRequest request = request("/denied", 0);
    request.headers().set("Authorization", "Basic YTpi");
    EmbeddedChannel channel = send(request);
    assertThat(channel.outboundMessages()).isEmpty();

    leave(channel);

    assertThat(channel.runScheduledPendingTasks()).isEqualTo(-1);
    assertThat(memory.used()).isZero();
  }

  private static HttpRequest request(String path, int extras) {
    HttpRequest request =
        new DefaultHttpRequest(
            HttpVersion.HTTP_1_1,
            io.netty.handler.codec.http.HttpMethod.GET,
            path + "?" + "p=1&".repeat(extras));
    request.headers().set("Host", "localhost").set("Accept", HttpResponder.EVENTS);
    for (int header = 0; header < extras; header++) {
      request.headers().set("x" + header, "a");
    }
    return request;
  }

  private <T> T watched(T object) {
    made.add(new WeakReference<>(object));
    return object;
  }

  private EmbeddedChannel send(HttpRequest request) {
    EmbeddedChannel channel = sendToBusyWorkers(request);
    while (!queued.isEmpty()) {
      queued.remove().run();
      channel.runPendingTasks();
    }
    return channel;
  }

  private EmbeddedChannel sendToBusyWorkers(HttpRequest request) {
    EmbeddedChannel channel =
        new EmbeddedChannel(new HttpConnection(parts)) {
          @Override
          protected SocketAddress remoteAddress0() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
          }
        };
    channel.writeInbound(request);
    channel.runPendingTasks();
    return channel;
  }

  /** The close method of this kind of channel would cancel all timers itself. */
  private static void leave(EmbeddedChannel channel) {
    channel.pipeline().close().syncUninterruptibly();
    channel.runPendingTasks();
  }
}
