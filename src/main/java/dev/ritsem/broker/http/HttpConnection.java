package dev.ritsem.broker.http;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.broker.http.HttpReply.Document;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.wire.transport.ClientNetwork;
import dev.ritsem.wire.transport.FrameConnection;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of an HTTP client: checks each request and its user, then receives the body, has
 * the request answered, and sends the response. There is one request at a time. On the server's
 * event loop.
 */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
  private static final char DELETE = 0x7f;
  private static final Logger log = LoggerFactory.getLogger(HttpConnection.class);

  /** How long a connection may take for its next request. */
  private static final long REQUEST_MS_MAX = 30_000;

  /** How long body and response may take, until the client has received all. */
  private static final long RESPONSE_MS_MAX = 60_000;

  /** How long a body may wait behind others of its user. */
  private static final int TURN_S_MAX = 10;

  /** The rest of a body that no handler wants is read up to here, so that the client sees why. */
  private static final int UNWANTED_BYTES_MAX = 1 << 20;

  /** A smaller part takes as much time. */
  private static final int UNWANTED_PART_BYTES_MIN = 256;

  /** Pages of other nodes may find out whether this one responds. No page can read the response. */
  private static final String PROBES = "/health/";

  static final int PARAMETERS_MAX = 200;

  /** One part of a long text, while it is sent. */
  private static final int LONG_TEXT_BYTES = 1 << 20;

  /**
   * The rest of a long text counts with at most this part of the budget. So the largest text can be
   * sent whatever one other user holds, and only two of that size are in memory at once.
   */
  private static final int LONG_TEXT_PART = 3;

  /**
   * What the connections of a server share.
   *
   * @param workers prepare responses; users take turns
   * @param pending counts requests from their login until they are answered
   * @param bodies the bytes of all bodies, by user
   */
  record Parts(
      HttpRoutes paths,
      HttpUsers users,
      SiteCheck sites,
      OpenConnections connections,
      UserThreads workers,
      UserLimit pending,
      SharedBudget<String> bodies,
      BodyTurns turns,
      @Nullable Authorizer authorizer) {
    /** The same with other paths. */
    Parts with(HttpRoutes others) {
      return new Parts(
          others, users, sites, connections, workers, pending, bodies, turns, authorizer);
    }
  }

  private record OfChannel(Channel channel) implements CallConnection {
    @Override
    public boolean isOpen() {
      return channel.isActive();
    }

    @Override
    public void watch() {
      channel.eventLoop().execute(() -> HttpDecoding.watchForClose(channel.pipeline()));
    }
  }

  private final Parts parts;
  private final ResponseTasks responseTasks = new ResponseTasks(workers());

  /** Closes the connection if the next step takes too long; null before the start. */
  private @Nullable ScheduledFuture<?> limit;

  /** The last check of a password; null if there was none. */
  private FairExecutor.@Nullable Place check;

  /** The reply to a request that needs no login, until it is sent; null otherwise. */
  private @Nullable CompletableFuture<HttpReply> publicReply;

  /** Whether a request is being answered. */
  private boolean busy;

  /** Takes the parts of the body; null while no handler wants them. */
  private @Nullable HttpBody body;

  /** That of the last request with a body; null if there was none. */
  private BodyTurns.@Nullable Turn turn;

  /** Takes the parts of the body instead, while the response goes on; null if there is none. */
  private @Nullable StreamedExchange dialogue;

  /** The memory of a response until the client has received it; null if there is none. */
  private SharedBudget<String>.@Nullable Claim response;

  /**
   * The memory of the request's head while its password is checked or its response streams; null
   * otherwise.
   */
  private SharedBudget<String>.@Nullable Claim keptHead;

  /** The same while the request is pending, which can outlast the connection. */
  private SharedBudget<String>.@Nullable Claim pinnedHead;

  /** The memory of the request's work until its reply is sent; null without such a request. */
  private volatile @Nullable CallMemory work;

  /** Whose memory that is: the user, or the network of a client without a login. */
  private volatile String owner = "";

  /** Whether the request counts among the pending ones of that owner. */
  private boolean isPending;

  private int unwantedBytes;

  HttpConnection(Parts parts) {
    this.parts = parts;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    expectWithin(context, REQUEST_MS_MAX);
  }

  private void expectWithin(ChannelHandlerContext context, long ms) {
    endLimit();
    limit = context.executor().schedule(() -> close(context), ms, TimeUnit.MILLISECONDS);
  }

  private static void close(ChannelHandlerContext context) {
    var _ = context.close();
  }

  /** The connection has lost its memory, so it must not keep an unread response any longer. */
  private static void evict(ChannelHandlerContext context) {
    FrameConnection.closeAtOnce(context.channel());
  }

  private void endLimit() {
    if (limit != null) {
      limit.cancel(false);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    endLimit();
    endBody();
    responseTasks.close();
    if (check != null) {
      // A client that has disconnected must not delay others.
      check.leave();
    }
  }

  /**
   * Claims memory that the end of the connection releases. Work can finish after that end, when
   * nothing would release a claim any more, so it then gets one that is released already.
   */
  private SharedBudget<String>.Claim claim(ChannelHandlerContext context, long bytes) {
    SharedBudget<String>.Claim claim = parts.bodies().claim(owner, 0, () -> evict(context));
    if (context.channel().isActive()) {
      claim.add(bytes);
    } else {
      claim.release();
    }
    return claim;
  }

  private void keepHead(ChannelHandlerContext context, RequestHead head) {
    keptHead = claim(context, head.bytes());
  }

  private void releaseHead() {
    if (keptHead != null) {
      keptHead.release();
      keptHead = null;
    }
  }

  private void releaseWork() {
    if (work != null) {
      work.release();
      work = null;
    }
  }

  private void endBody() {
    releaseHead();
    if (publicReply != null) {
      publicReply.completeExceptionally(HttpException.disconnected());
      publicReply = null;
    }
    if (response != null) {
      response.release();
      response = null;
    }
    if (body != null) {
      body.release();
      body = null;
    }
    if (turn != null) {
      turn.abandon(HttpException.disconnected());
    }
    if (dialogue != null) {
      dialogue.end();
      dialogue = null;
    }
  }

  /** There is no one to answer. Only a fault that the client cannot have caused is an error. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    HeapExhaustion.report(cause);
    if (cause instanceof CodecException) {
      log.debug("Closing the HTTP connection of {}", context.channel().remoteAddress(), cause);
    } else if (!(cause instanceof IOException)) {
      log.error("Failed to serve {} over HTTP", context.channel().remoteAddress(), cause);
    }
    close(context);
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
    if (part instanceof HttpRequest request) {
      if (busy) {
        // The client of an event stream has nothing more to say.
        close(context);
      } else {
        begin(context, request);
      }
    } else if (part.decoderResult().isFailure()) {
      close(context);
    } else if (part instanceof HttpContent content) {
      receive(context, content);
    }
  }

  private void receive(ChannelHandlerContext context, HttpContent content) {
    if (dialogue != null) {
      expectWithin(context, RESPONSE_MS_MAX);
      dialogue.receive(content);
    } else if (body == null || body.isComplete()) {
      unwantedBytes += Math.max(UNWANTED_PART_BYTES_MIN, content.content().readableBytes());
      if (unwantedBytes > UNWANTED_BYTES_MAX) {
        close(context);
      }
    } else {
      body.add(content);
      context.channel().config().setAutoRead(!body.isComplete());
    }
  }

  private void begin(ChannelHandlerContext context, HttpRequest request) {
    busy = true;
    unwantedBytes = 0;
    context.channel().config().setAutoRead(false);
    expectWithin(context, RESPONSE_MS_MAX);
    HttpResponder responder =
        new HttpResponder(context, request, responseTasks, stays -> end(context, stays));
    boolean shared = parts.sites().allows(request.headers().get(HttpHeaderNames.ORIGIN));
    if (shared) {
      responder.share(request.headers().get(HttpHeaderNames.ORIGIN));
      // The page must not use a session of the console.
      request.headers().remove(HttpHeaderNames.COOKIE);
    }
    HttpCredentials visitor = HttpCredentials.of(context.channel(), request);
    owner = ClientNetwork.of(visitor.address()).toString();
    try {
      check(request);
      if (parts.users().login().encrypts() && visitor.tls() == null) {
        redirect(responder, request);
        return;
      }
      if (shared && request.method().name().equals("OPTIONS")) {
        responder.permit(request.headers().get(HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS, ""));
        return;
      }
      RequestHead head = RequestHead.of(request, parts.bodies(), parts.pending());
      CompletionStage<? extends HttpReply> reply =
          HttpUsers.changesSession(request)
              ? parts.users().changeSession(request, visitor, placeFor(context, visitor, head))
              : answer(context, request, responder, visitor, head);
      Callbacks.onComplete(
          reply,
          (answered, failure) -> {
            try {
              releaseHead();
              releaseWork();
              if (answered instanceof HttpReply.Events || answered instanceof HttpReply.Dialogue) {
                keepHead(context, head);
              }
              respond(context, responder, answered, failure, visitor);
            } catch (RuntimeException | Error fault) {
              exceptionCaught(context, fault);
            }
          },
          context.executor());
    } catch (HttpException fault) {
      send(context, responder, fault.document());
    }
  }

  private void check(HttpRequest request) {
    if (request.decoderResult().isFailure()
        || request.uri().chars().anyMatch(one -> one < ' ' || one == DELETE)) {
      throw HttpException.badRequest("malformed HTTP/1.1 request");
    }
    parts.sites().checkSite(request.headers());
    if (HttpMethod.of(request.method().name()).filter(HttpMethod::changes).isPresent()) {
      parts.sites().checkFetch(request.headers(), /* isLinkable= */ false);
    }
  }

  private void checkRead(HttpRequest request, HttpRoute path) {
    HttpHeaders headers = request.headers();
    boolean probes = request.uri().startsWith(PROBES) && !path.login();
    if (!probes) {
      parts.sites().checkFetch(headers, /* isLinkable= */ !path.login());
    }
    if (path.isUnsafeGet()) {
      SiteCheck.checkDeliberate(headers);
    }
  }

  private static void redirect(HttpResponder responder, HttpRequest request) {
    String place = "https://" + request.headers().get(HttpHeaderNames.HOST) + request.uri();
    responder.closeAfterwards();
    responder.send(
        new Document(
            HttpResponseStatus.PERMANENT_REDIRECT.code(),
            HttpReply.JSON,
            ByteBuffer.allocate(0),
            Map.of("Location", place)));
  }

  private FairExecutor.@Nullable Place placeFor(
      ChannelHandlerContext context, HttpCredentials visitor, RequestHead head) {
    FairExecutor.Place place = parts.users().placeFor(visitor);
    if (place != null) {
      check = place;
      keepHead(context, head);
      HttpDecoding.watchForClose(context.pipeline());
    }
    return place;
  }

  private CompletionStage<? extends HttpReply> answer(
      ChannelHandlerContext context,
      HttpRequest request,
      HttpResponder responder,
      HttpCredentials visitor,
      RequestHead head) {
    QueryStringDecoder uri =
        new QueryStringDecoder(
            request.uri(), StandardCharsets.UTF_8, /* hasPath= */ true, PARAMETERS_MAX + 1);
    HttpRoutes.Found found = parts.paths().find(request.method().name(), uri.rawPath());
    HttpRoute path = found.path();
    checkRead(request, path);
    Map<String, List<String>> parameters = parameters(uri);
    if (!path.login()) {
      return untilClosed(
          path.answer()
              .apply(
                  new HttpCall(
                      found.values(),
                      parameters,
                      request.headers(),
                      access(visitor, KafkaPrincipal.ANONYMOUS),
                      false)));
    }
    CompletionStage<HttpCall> call =
        parts
            .users()
            .user(visitor, placeFor(context, visitor, head))
            .whenCompleteAsync(
                (user, failure) -> {
                  if (user != null) {
                    owner =
                        user.equals(KafkaPrincipal.ANONYMOUS)
                            ? owner
                            : ClientNames.account(user.toString());
                    parts.connections().isOf(context.channel(), user);
                    parts.pending().add(owner);
                    isPending = true;
                    releaseHead();
                    pinnedHead = head.pin(owner);
                    work = new CallMemory(parts.bodies(), owner);
                  }
                },
                context.executor())
            .thenApplyAsync(
                user ->
                    new HttpCall(
                            found.values(),
                            parameters,
                            request.headers(),
                            permitted(path, access(visitor, user))
                                .charging(Objects.requireNonNull(work)),
                            parts.users().hasSession(visitor))
                        .countedBy(head, parts.workers().of(owner))
                        .watched(new OfChannel(context.channel())),
                // Only authorizers take time.
                parts.authorizer() == null || path.permission() == null
                    ? context.executor()
                    : workers());
    return handle(context, request, responder, path, call)
        .thenApply(reply -> {
          Objects.requireNonNull(work).keep(reply);
          return reply;
        })
        .whenCompleteAsync((reply, failure) -> endTurn(), context.executor());
  }

  /**
   * The same reply, which fails when the connection closes. So work that is neither counted nor
   * charged keeps nothing of the connection and its request.
   */
  private CompletionStage<HttpReply> untilClosed(CompletionStage<HttpReply> work) {
    CompletableFuture<HttpReply> reply = new CompletableFuture<>();
    publicReply = reply;
    Callbacks.onComplete(
        work,
        (answered, failure) -> {
          if (failure == null) {
            reply.complete(answered);
          } else {
            reply.completeExceptionally(failure);
          }
        });
    return reply;
  }

  /** The owner is known only after the login. */
  private Executor workers() {
    return task -> parts.workers().of(owner).execute(task);
  }

  private void endTurn() {
    if (isPending) {
      parts.pending().remove(owner);
      isPending = false;
    }
    if (pinnedHead != null) {
      pinnedHead.release();
      pinnedHead = null;
    }
    if (turn != null) {
      turn.end();
      turn = null;
    }
  }

  private static Map<String, List<String>> parameters(QueryStringDecoder uri) {
    try {
      Map<String, List<String>> parameters = uri.parameters();
      if (parameters.values().stream().mapToInt(List::size).sum() > PARAMETERS_MAX) {
        throw HttpException.badRequest(
            "The query has more than %s parameters".formatted(PARAMETERS_MAX));
      }
      return parameters;
    } catch (IllegalArgumentException e) {
      throw HttpException.badRequest(
          "%s is not a valid URL-encoded query".formatted(uri.rawQuery()));
    }
  }

  /** Receives the body, or lets the client send it in parts, and has a worker answer. */
  private CompletionStage<HttpReply> handle(
      ChannelHandlerContext context,
      HttpRequest request,
      HttpResponder responder,
      HttpRoute path,
      CompletionStage<HttpCall> call) {
    if (path.body().inParts()) {
      return call.thenApplyAsync(
              known -> {
                responder.askForBody();
                return known;
              },
              context.executor())
          .thenComposeAsync(path.answer(), workers());
    }
    if (path.isUnsafeGet()) {
      // Reading shows when the client leaves.
      context.channel().config().setAutoRead(true);
      return call.thenComposeAsync(path.answer(), workers());
    }
    return path.body().bytesMax() > 0
        ? call.thenComposeAsync(
            known -> withBody(context, request, responder, path, known), context.executor())
        : call.thenComposeAsync(known -> withoutBody(path, known), workers());
  }

  private static CompletionStage<HttpReply> withoutBody(HttpRoute path, HttpCall call) {
    if (!path.method().changes()) {
      call.requireClient();
    }
    return path.answer().apply(call);
  }

  private RequestAccess access(HttpCredentials visitor, KafkaPrincipal user) {
    return new RequestAccess(
        new HttpClient(user, visitor.address(), visitor.tls() != null), parts.authorizer());
  }

  private static RequestAccess permitted(HttpRoute path, RequestAccess access) {
    AclOperation permission = path.permission();
    if (permission != null && !access.allowsOnCluster(permission)) {
      throw HttpException.missingPermission(
          access,
          SecurityUtils.operationName(permission),
          "cluster",
          "--cluster " + LetterCase.lower(permission.name()));
    }
    return access;
  }

  /** Only now the client may send its body. */
  private CompletionStage<HttpReply> withBody(
      ChannelHandlerContext context,
      HttpRequest request,
      HttpResponder responder,
      HttpRoute path,
      HttpCall call) {
    long announced = HttpUtil.getContentLength(request, 0L);
    if (announced > path.body().bytesMax()) {
      throw HttpException.tooLong(path.body().bytesMax());
    }
    if (!context.channel().isActive()) {
      throw HttpException.disconnected();
    }
    HttpBody arriving =
        new HttpBody(
            path.body().bytesMax(),
            (int) announced,
            parts.bodies().claim(call.owner(), 0, () -> loseBody(context)));
    body = arriving;
    responder.askForBody();
    context.channel().config().setAutoRead(true);
    return arriving
        .whole()
        .thenCompose(length -> inTurn(context, call.owner(), length))
        .thenComposeAsync(
            begun ->
                arriving.handOver(
                    parts.bodies(), call.owner(), bytes -> path.answer().apply(call.with(bytes))),
            workers());
  }

  private CompletionStage<Void> inTurn(ChannelHandlerContext context, String user, int bodyBytes) {
    BodyTurns.Turn entered = parts.turns().enter(user, bodyBytes);
    turn = entered;
    if (!entered.begun().toCompletableFuture().isDone()) {
      ScheduledFuture<?> patience =
          context
              .executor()
              .schedule(
                  () ->
                      entered.abandon(
                          HttpException.tooManyRequests(
                              "your earlier requests are still being processed", TURN_S_MAX)),
                  TURN_S_MAX,
                  TimeUnit.SECONDS);
      Callbacks.onComplete(entered.begun(), (begun, failure) -> patience.cancel(false));
    }
    return entered.begun();
  }

  /** Other bodies grow into its memory at once, before this connection is told of its end. */
  private void loseBody(ChannelHandlerContext context) {
    if (context.executor().inEventLoop() && body != null) {
      body.release();
    }
    evict(context);
  }

  private void respond(
      ChannelHandlerContext context,
      HttpResponder responder,
      @Nullable HttpReply reply,
      @Nullable Throwable failure,
      HttpCredentials visitor) {
    switch (reply) {
      case Document document -> send(context, responder, document);
      case HttpReply.LongText text -> {
        long held = Math.min(text.heldBytes(), parts.bodies().limit() / LONG_TEXT_PART);
        response = claim(context, LONG_TEXT_BYTES + held);
        responder.send(text);
      }
      case HttpReply.Dialogue parted -> {
        dialogue =
            new StreamedExchange(context, responder, parted, responseTasks, claim(context, 0));
        dialogue.begin(() -> parts.users().mayStay(visitor));
      }
      case HttpReply.Events events -> stream(context, responder, events, visitor);
      case null, default -> {
        Throwable cause = failure == null ? new IllegalStateException("no reply") : failure;
        HttpException fault = HttpException.logged(cause);
        if (fault.status() == HttpException.UNAUTHORIZED) {
          Document question = parts.users().question(fault, visitor);
          ChannelTimer.start(
              context.channel(), parts.users().delayMs(visitor), () -> responder.send(question));
        } else {
          send(context, responder, fault.document());
        }
      }
    }
  }

  /** Charges a response until it is sent; also an error, which may quote much of the request. */
  private void send(ChannelHandlerContext context, HttpResponder responder, Document document) {
    response = claim(context, document.body().remaining());
    responder.send(document);
  }

  private void stream(
      ChannelHandlerContext context,
      HttpResponder responder,
      HttpReply.Events events,
      HttpCredentials visitor) {
    endLimit();
    responder.beginEvents();
    // Reading shows when the client leaves.
    context.channel().config().setAutoRead(true);
    new ChannelEventStream(
            context.channel(),
            responseTasks,
            claim(context, 0),
            () -> parts.users().mayStay(visitor))
        .begin(events);
  }

  /** The response has been sent. */
  private void end(ChannelHandlerContext context, boolean stays) {
    endBody();
    if (!stays) {
      close(context);
      return;
    }
    busy = false;
    expectWithin(context, REQUEST_MS_MAX);
    // Only after the loop has read its other sockets: the next request may have arrived already.
    var _ = context.executor().schedule(() -> readNext(context), 0, TimeUnit.NANOSECONDS);
  }

  private void readNext(ChannelHandlerContext context) {
    if (!busy) {
      context.channel().config().setAutoRead(true);
    }
  }
}
