package dev.ritsem.broker.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.base.LetterCase;
import dev.ritsem.broker.security.access.RequestAccess;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A request as a path sees it, with what its user may do. */
public final class HttpCall {
  /** The most that a name or value takes in a tree, besides its text. */
  private static final long TOKEN_BYTES = 100;

  /** The limit on pending requests bounds the sum of such trees. */
  private static final long SMALL_TREE_BYTES_MAX = 32 << 10;

  private final Map<String, String> values;
  private final Map<String, List<String>> parameters;
  private final HttpHeaders headers;
  private final RequestAccess access;
  private final boolean session;
  private final byte[] body;
  private final CallConnection connection;
  private final @Nullable PendingWork pending;
  private final Executor workers;

  /**
   * @param values of the variables in the {@link HttpRoute}
   * @param session whether the user has logged in at the console, and so can log out
   */
  HttpCall(
      Map<String, String> values,
      Map<String, List<String>> parameters,
      HttpHeaders headers,
      RequestAccess access,
      boolean session) {
    this(
        values, parameters, headers, access, session, new byte[0], () -> true, null, Runnable::run);
  }

  private HttpCall(
      Map<String, String> values,
      Map<String, List<String>> parameters,
      HttpHeaders headers,
      RequestAccess access,
      boolean session,
      byte[] body,
      CallConnection connection,
      @Nullable PendingWork pending,
      Executor workers) {
    this.workers = workers;
    this.pending = pending;
    this.connection = connection;
    this.values = values;
    this.parameters = parameters;
    this.headers = headers;
    this.access = access;
    this.session = session;
    this.body = body;
  }

  /** The same request with its body. */
  HttpCall with(byte[] received) {
    return new HttpCall(
        values, parameters, headers, access, session, received, connection, pending, workers);
  }

  /** The same request, which knows its connection. */
  HttpCall watched(CallConnection arrivedOn) {
    return new HttpCall(
        values, parameters, headers, access, session, body, arrivedOn, pending, workers);
  }

  /** The same request, whose later work counts against a limit and runs on its user's workers. */
  HttpCall countedBy(PendingWork limit, Executor ofUser) {
    return new HttpCall(
        values, parameters, headers, access, session, body, connection, limit, ofUser);
  }

  /** Computes an update of a stream, which is charged with its responses like a request. */
  <T> CompletionStage<T> updating(Function<HttpCall, CompletionStage<T>> work) {
    if (!(access.responses() instanceof CallMemory ofRequest)) {
      return whilePending(() -> work.apply(this));
    }
    CallMemory memory = ofRequest.another();
    HttpCall update =
        new HttpCall(
            values,
            parameters,
            headers,
            access.charging(memory),
            session,
            body,
            connection,
            pending,
            workers);
    return whilePending(() -> work.apply(update)).whenComplete((done, failure) -> memory.release());
  }

  /** The server's workers, in the turns of this request's user. */
  Executor workers() {
    return workers;
  }

  /** Does work for a stream, which counts as a pending request until it ends. */
  public <T> CompletionStage<T> whilePending(Supplier<CompletionStage<T>> work) {
    return pending == null ? work.get() : pending.during(owner(), work);
  }

  /**
   * Waits for a reading that users share, and continues on this user's workers. Otherwise the
   * thread that ends the reading would do the work of all who wait, ahead of the next reading. Call
   * it on those workers. Fails if the client has left by then.
   */
  public <T> CompletionStage<T> after(CompletionStage<T> shared) {
    return shared.thenApplyAsync(
        read -> {
          requireClient();
          return read;
        },
        shared.toCompletableFuture().isDone() ? Runnable::run : workers);
  }

  /** Ends work whose only purpose is a response, if no client waits for that. */
  void requireClient() {
    if (isAbandoned()) {
      throw HttpException.disconnected();
    }
  }

  /** Lets {@link #isAbandoned} notice a client that leaves from now on. */
  void watchClient() {
    connection.watch();
  }

  /**
   * Whether the client is known to have closed the connection. That is reliable only for {@link
   * HttpRoute#unsafeGet}.
   */
  public boolean isAbandoned() {
    return !connection.isOpen();
  }

  /** What stands in the path for a variable of the {@link HttpRoute}. */
  public String part(String variable) {
    String value = values.get(variable);
    if (value == null) {
      throw new IllegalArgumentException("the path has no variable " + variable);
    }
    return value;
  }

  /** What stands in the path for each variable. */
  public Map<String, String> parts() {
    return values;
  }

  /** The query. */
  public Map<String, List<String>> parameters() {
    return parameters;
  }

  /** The value of a header; empty if it is missing. */
  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  /**
   * The headers whose names begin so, without that part and in lower case.
   *
   * @param prefix in lower case
   */
  public Map<String, String> headersBehind(String prefix) {
    Map<String, String> found = new TreeMap<>();
    for (Map.Entry<String, String> header : headers) {
      String name = LetterCase.lower(header.getKey());
      if (name.startsWith(prefix)) {
        found.put(name.substring(prefix.length()), header.getValue());
      }
    }
    return found;
  }

  /** The body as it came; empty if there is none. It must not be changed. */
  public byte[] body() {
    return body;
  }

  /** The body as text in UTF-8; empty if there is none. */
  public String text() {
    return new String(body, StandardCharsets.UTF_8);
  }

  /**
   * The body as JSON. A large tree is charged until the request ends, so a handler may keep it, or
   * a copy of its parts.
   *
   * @throws HttpException if it is something else, or there is no memory for it
   */
  public JsonNode json() {
    JsonNode tree = HttpReply.parse(body);
    long bytes = TOKEN_BYTES * tokensOf(tree);
    if (bytes > SMALL_TREE_BYTES_MAX) {
      access.responses().keep(bytes, /* isOfChange= */ false);
    }
    return tree;
  }

  private static long tokensOf(JsonNode tree) {
    long tokens = tree.isObject() ? 1L + tree.size() : 1;
    for (JsonNode part : tree) {
      tokens += tokensOf(part);
    }
    return tokens;
  }

  /** The value of a parameter; empty if it is missing or has no text. */
  public Optional<String> parameter(String name) {
    return parameters.getOrDefault(name, List.of()).stream()
        .findFirst()
        .filter(value -> !value.isBlank());
  }

  /**
   * The value of a parameter that is a number.
   *
   * @throws HttpException if it is not one from 0 to the limit
   */
  public long number(String name, long missing, long max) {
    String text = parameter(name).orElse(null);
    if (text == null) {
      return missing;
    }
    try {
      long value = Long.parseLong(text);
      if (value >= 0 && value <= max) {
        return value;
      }
    } catch (NumberFormatException e) {
      // The same answer as for a number that is too large.
    }
    throw HttpException.badRequest("%s must be a number from 0 to %s".formatted(name, max));
  }

  /** Whether the client waits for server-sent events. */
  public boolean wantsEvents() {
    return headers.get(HttpHeaderNames.ACCEPT, "").contains(HttpResponder.EVENTS);
  }

  /** Whether the user has logged in at the console, and so can log out. */
  public boolean hasSession() {
    return session;
  }

  /** Who must share what the server can do at the same time: the user, or the address of others. */
  public String owner() {
    return access.account();
  }

  /** What the user may do, beyond the permission that the path demands. */
  public RequestAccess access() {
    return access;
  }
}
