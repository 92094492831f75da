package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.broker.http.HttpReply.BodyPart;
import dev.ritsem.broker.http.HttpReply.PartReply;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class StreamedExchangeTest {
  @Test
  void aStreamIsClosedSoonAfterItsLoginStopsWorking() {
    EmbeddedChannel channel = new EmbeddedChannel(new ChannelOutboundHandlerAdapter());
    channel.freezeTime();
    AtomicBoolean mayStay = new AtomicBoolean(true);
    exchange(
            channel.pipeline().lastContext(),
            new SharedBudget<>(1_000),
            part -> new CompletableFuture<>())
        .begin(mayStay::get);
    channel.advanceTimeBy(ChannelEventStream.CHECK_S, TimeUnit.SECONDS);
    channel.runPendingTasks();
    assertThat(channel.isOpen()).isTrue();

    mayStay.set(false);
    channel.advanceTimeBy(ChannelEventStream.CHECK_S, TimeUnit.SECONDS);
    channel.runPendingTasks();

    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void aPartOfTheResponseIsChargedUntilItIsSent() {
    List<ChannelPromise> unsent = new ArrayList<>();
    EmbeddedChannel channel =
        new EmbeddedChannel(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void write(ChannelHandlerContext context, Object part, ChannelPromise sent) {
                unsent.add(sent);
              }
            },
            new ChannelOutboundHandlerAdapter());
    ChannelHandlerContext context = channel.pipeline().lastContext();
    SharedBudget<String> budget = new SharedBudget<>(1_000_000);
    PartReply reply = new PartReply(ByteBuffer.allocate(5_000), 0, true);
    StreamedExchange exchange =
        exchange(context, budget, part -> CompletableFuture.completedFuture(reply));

    exchange.receive(LastHttpContent.EMPTY_LAST_CONTENT);
    channel.runPendingTasks();
    assertThat(budget.used()).isEqualTo(5_000);

    var _ = unsent.get(0).setSuccess();
    assertThat(budget.used()).isZero();
  }

  /** It is no longer charged once the client has left. */
  @Test
  void aPartIsNotKeptUntilItIsAnswered() {
    ChannelHandlerContext context =
        new EmbeddedChannel(new ChannelOutboundHandlerAdapter()).pipeline().lastContext();
    CompletableFuture<PartReply> reply = new CompletableFuture<>();
    List<WeakReference<ByteBuffer>> parts = new ArrayList<>();
    StreamedExchange exchange =
        exchange(
            context,
            new SharedBudget<>(1_000_000),
            part -> {
              parts.add(new WeakReference<>(part.bytes()));
              return reply;
            });

    exchange.receive(LastHttpContent.EMPTY_LAST_CONTENT);
    System.gc();

    assertThat(parts.get(0).get()).isNull();
    assertThat(reply).isNotDone();
  }

  /** The dialogue holds the earlier parts of a record, which are no longer charged. */
  @Test
  void aPartThatWaitsForAWorkerKeepsNoDialogueOnceTheClientHasLeft() {
    List<Runnable> waiting = new ArrayList<>();

    WeakReference<?> record = leaveWhileWaiting(waiting::add);

    System.gc();
    assertThat(record.get()).isNull();
    assertThat(waiting).hasSize(1);
    waiting.get(0).run();
  }

  private static WeakReference<?> leaveWhileWaiting(Executor workers) {
    PartReply held = new PartReply(ByteBuffer.allocate(0), 0, false);
    StreamedExchange exchange =
        exchange(
            new EmbeddedChannel(new ChannelOutboundHandlerAdapter()).pipeline().lastContext(),
            new SharedBudget<>(1_000_000),
            part -> CompletableFuture.completedFuture(held),
            workers);
    exchange.receive(LastHttpContent.EMPTY_LAST_CONTENT);
    exchange.end();
    return new WeakReference<>(held);
  }

  private static StreamedExchange exchange(
      ChannelHandlerContext context,
      SharedBudget<String> budget,
      Function<BodyPart, CompletionStage<PartReply>> answer) {
    return exchange(context, budget, answer, Runnable::run);
  }

  private static StreamedExchange exchange(
      ChannelHandlerContext context,
      SharedBudget<String> budget,
      Function<BodyPart, CompletionStage<PartReply>> answer,
      Executor workers) {
    return new StreamedExchange(
        context,
        new HttpResponder(
            context,
            new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/"),
            Runnable::run,
            reusable -> {}),
        new HttpReply.Dialogue(HttpReply.JSON, answer),
        workers,
        budget.claim("ada", 0, () -> {}));
  }
}
