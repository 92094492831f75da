package dev.ritsem.broker.http;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.PeriodicTask;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.broker.http.HttpReply.BodyPart;
import dev.ritsem.broker.http.HttpReply.PartReply;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The course of a {@link HttpReply.Dialogue}: takes one part of the body after the other, and sends
 * what is responded to it. On the event loop.
 */
final class StreamedExchange {
  private static final Logger log = LoggerFactory.getLogger(StreamedExchange.class);

  private final ChannelHandlerContext context;
  private final HttpResponder responder;
  private final Executor workers;
  private final SharedBudget<String>.Claim memory;

  /** Null after the end: it holds earlier parts, which are then no longer charged. */
  private volatile HttpReply.@Nullable Dialogue dialogue;

  /** What is kept of the body. */
  private int heldBytes;

  private @Nullable ScheduledFuture<?> loginChecks;

  /**
   * @param memory gets the bytes that are kept, and those that the client has not received
   */
  StreamedExchange(
      ChannelHandlerContext context,
      HttpResponder responder,
      HttpReply.Dialogue dialogue,
      Executor workers,
      SharedBudget<String>.Claim memory) {
    this.context = context;
    this.responder = responder;
    this.dialogue = dialogue;
    this.workers = workers;
    this.memory = memory;
  }

  /**
   * Receives the first part.
   *
   * @param mayStay whether the user may still log in; may block
   */
  void begin(BooleanSupplier mayStay) {
    loginChecks =
        context
            .executor()
            .scheduleWithFixedDelay(
                PeriodicTask.of("check the login of a stream", () -> checkLogin(mayStay)),
                ChannelEventStream.CHECK_S,
                ChannelEventStream.CHECK_S,
                TimeUnit.SECONDS);
    responder.beginParts(Objects.requireNonNull(dialogue).type());
    context.channel().config().setAutoRead(true);
  }

  private void checkLogin(BooleanSupplier mayStay) {
    Callbacks.onComplete(
        CompletableFuture.completedFuture(mayStay)
            .thenApplyAsync(BooleanSupplier::getAsBoolean, workers),
        (stays, failure) -> {
          if (!Boolean.TRUE.equals(stays)) {
            log.debug("Closing a stream whose login was not confirmed", failure);
            var _ = context.close();
          }
        });
  }

  /** Takes the next part; no other one comes until it is answered. */
  void receive(HttpContent content) {
    context.channel().config().setAutoRead(false);
    boolean isLast = content instanceof LastHttpContent;
    BodyPart part = new BodyPart(ByteBuffer.wrap(ByteBufUtil.getBytes(content.content())), isLast);
    int bytes = part.bytes().remaining();
    memory.add(bytes);
    Callbacks.onComplete(
        CompletableFuture.completedFuture(part).thenComposeAsync(this::answer, workers),
        (reply, failure) -> send(isLast, bytes, reply),
        context.executor());
  }

  /** On a worker. */
  private CompletionStage<PartReply> answer(BodyPart part) {
    HttpReply.Dialogue open = dialogue;
    if (open == null) {
      throw HttpException.disconnected();
    }
    return open.answer().apply(part);
  }

  private void send(boolean isLast, int bytes, @Nullable PartReply reply) {
    if (reply == null) {
      // The status is sent already.
      var _ = context.close();
      return;
    }
    int unsentBytes = reply.response().remaining();
    memory.add(reply.heldBytes() + unsentBytes - heldBytes - bytes);
    heldBytes = reply.heldBytes();
    responder
        .sendPart(reply.response())
        .addListener(sent -> {
          memory.add(-unsentBytes);
          if (reply.isOver() && !isLast) {
            responder.closeAfterwards();
          }
          if (reply.isOver() || isLast) {
            responder.endParts();
          } else {
            context.channel().config().setAutoRead(true);
          }
        });
  }

  /** The response has ended, or the client has left. */
  void end() {
    dialogue = null;
    memory.release();
    if (loginChecks != null) {
      loginChecks.cancel(false);
    }
  }
}
