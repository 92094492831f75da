package dev.ritsem.broker.http;

import static java.util.stream.Collectors.joining;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.http.HttpReply.Document;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the response to one request. On the event loop of its connection. */
final class HttpResponder {
  private static final Logger log = LoggerFactory.getLogger(HttpResponder.class);

  static final String EVENTS = "text/event-stream";

  private static final String NOT_STORED = "no-store";

  /** A compressor would keep the parts of such a response, here or in a proxy. */
  static final String AT_ONCE = "no-store, no-transform";

  private static final Map<String, String> NO_OTHERS = ContentPolicy.header(List.of());

  private static final Map<String, String> PROTECTION =
      Map.of(
          "X-Content-Type-Options",
          "nosniff",
          "Referrer-Policy",
          "no-referrer",
          "Cross-Origin-Resource-Policy",
          "same-origin",
          "Cross-Origin-Opener-Policy",
          "same-origin");

  private final ChannelHandlerContext context;
  private final Executor workers;
  private final Consumer<Boolean> onEnd;

  /** Whether the client knows chunked transfer encoding: not with HTTP/1.0. */
  private final boolean knowsChunks;

  /** The site whose page may read the response; null if no other site's page may. */
  private @Nullable String sharedWith;

  /** Whether the connection stays open after the response. */
  private boolean keepAlive;

  /** Whether the client waits for status 100. Without it, it may or may not send its body. */
  private boolean awaitsContinue;

  /**
   * @param workers write the parts of long texts
   * @param onEnd called when the response has been sent, or cannot be; whether the connection can
   *     take the next request
   */
  HttpResponder(
      ChannelHandlerContext context,
      HttpRequest request,
      Executor workers,
      Consumer<Boolean> onEnd) {
    this.context = context;
    this.workers = workers;
    this.onEnd = onEnd;
    this.keepAlive = HttpUtil.isKeepAlive(request) && request.decoderResult().isSuccess();
    this.awaitsContinue = HttpUtil.is100ContinueExpected(request);
    this.knowsChunks = request.protocolVersion().compareTo(HttpVersion.HTTP_1_1) >= 0;
  }

  /** The response may be read by the pages of another site. */
  void share(String origin) {
    sharedWith = origin;
  }

  /**
   * Answers a browser that wants to know whether a page of another site may send a request. All
   * methods are allowed, because each path says what it serves.
   *
   * @param headers that the page wants to send
   */
  void permit(String headers) {
    send(
        new Document(
            HttpResponseStatus.NO_CONTENT.code(),
            HttpReply.JSON,
            ByteBuffer.allocate(0),
            Map.of(
                "Access-Control-Allow-Methods",
                Stream.of(HttpMethod.values()).map(HttpMethod::name).collect(joining(", ")),
                "Access-Control-Allow-Headers",
                headers,
                "Access-Control-Max-Age",
                "3600")));
  }

  /** Tells a client that waits for it to send its body. */
  void askForBody() {
    if (awaitsContinue) {
      awaitsContinue = false;
      var _ =
          context.writeAndFlush(
              new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
  }

  /** The connection closes after the response. */
  void closeAfterwards() {
    keepAlive = false;
  }

  /** Sends a whole response. */
  void send(Document document) {
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(document.status()),
            Unpooled.wrappedBuffer(document.body()));
    setHeaders(response, document.type());
    document.headers().forEach(response.headers()::set);
    HttpUtil.setContentLength(response, document.body().remaining());
    end(context.writeAndFlush(response));
  }

  /** Sends a text part by part. */
  void send(HttpReply.LongText text) {
    begin(text.type(), NOT_STORED);
    sendRest(text.parts());
  }

  /** Begins a response that goes on with {@link #sendPart}. */
  void beginParts(String type) {
    beginAtOnce(type);
  }

  /** Sends the next part of such a response. */
  ChannelFuture sendPart(ByteBuffer bytes) {
    return context.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes)));
  }

  /** Ends such a response. */
  void endParts() {
    end(context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT));
  }

  /** Begins a stream of events. */
  void beginEvents() {
    // The connection closes when the stream ends, so the client must not reuse it.
    keepAlive = false;
    beginAtOnce(EVENTS);
  }

  /** Begins a response of which each part has to leave at once. */
  private void beginAtOnce(String type) {
    begin(type, AT_ONCE);
  }

  /** Begins a response whose length is not known. Without chunks, it ends with the connection. */
  private void begin(String type, String caching) {
    keepAlive &= knowsChunks;
    HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    setHeaders(response, type);
    response.headers().set(HttpHeaderNames.CACHE_CONTROL, caching);
    HttpUtil.setTransferEncodingChunked(response, knowsChunks);
    var _ = context.writeAndFlush(response);
  }

  private void setHeaders(HttpResponse response, String type) {
    PROTECTION.forEach(response.headers()::set);
    NO_OTHERS.forEach(response.headers()::set);
    if (sharedWith != null) {
      response
          .headers()
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, sharedWith)
          .set(HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS, "Retry-After")
          .add(HttpHeaderNames.VARY, HttpHeaderNames.ORIGIN);
    }
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, type)
        .set(HttpHeaderNames.CACHE_CONTROL, NOT_STORED);
    keepAlive &= !awaitsContinue;
    HttpUtil.setKeepAlive(response, keepAlive);
  }

  /** Has a worker write the next part of a text, sends it, and so on. */
  private void sendRest(Iterator<String> rest) {
    if (!rest.hasNext()) {
      end(context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT));
      return;
    }
    Callbacks.onComplete(
        CompletableFuture.completedFuture(rest)
            .thenApplyAsync(text -> text.next().getBytes(StandardCharsets.UTF_8), workers),
        (part, failure) -> {
          if (failure != null) {
            log.warn("an HTTP response ended prematurely", failure);
            onEnd.accept(false);
            return;
          }
          context
              .writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(part)))
              .addListener(sent -> {
                if (sent.isSuccess()) {
                  sendRest(rest);
                } else {
                  onEnd.accept(false);
                }
              });
        },
        context.executor());
  }

  /** The response is complete when this has been sent. */
  private void end(ChannelFuture last) {
    boolean stays = keepAlive;
    last.addListener(sent -> onEnd.accept(stays && sent.isSuccess()));
  }
}
