package dev.ritsem.broker.http;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * What the HTTP server does for one method of one path. Read it as a sentence:
 *
 * <pre>{@code
 * HttpRoute.get("/api/clients", "the connected clients")
 *     .needs(AclOperation.DESCRIBE_CONFIGS)
 *     .answer(call -> HttpReply.json(clients()))
 * }</pre>
 *
 * @param about what the client gets or does, for the description of the API
 * @param options the parameters of the query that it knows, and what each does
 * @param login whether the client has to log in. If not, the request is answered on the event loop,
 *     so probes do not wait for other requests
 * @param isUnsafeGet whether it changes something although its method is GET
 * @param permission what the user must be allowed to do on the cluster; null for nothing
 * @param schemas documents the request and response bodies; null if they are undocumented
 * @param answer responds to a request. Runs on one of the server's few threads, so it must not wait
 *     for long. Failures become responses: see {@link HttpException}
 */
public record HttpRoute(
    HttpMethod method,
    PathTemplate template,
    String about,
    Map<String, String> options,
    boolean login,
    boolean isUnsafeGet,
    @Nullable AclOperation permission,
    Body body,
    @Nullable BodySchemas schemas,
    Function<HttpCall, CompletionStage<HttpReply>> answer) {

  HttpRoute with(BodySchemas bodies) {
    return new HttpRoute(
        method, template, about, options, login, isUnsafeGet, permission, body, bodies, answer);
  }

  HttpRoute answering(Function<HttpCall, CompletionStage<HttpReply>> other) {
    return new HttpRoute(
        method, template, about, options, login, isUnsafeGet, permission, body, schemas, other);
  }

  /**
   * The bodies that a path accepts.
   *
   * @param bytesMax the length of the longest; 0 for none
   * @param inParts whether the answer is a {@link HttpReply.Dialogue}, which gets a body of any
   *     length in parts
   * @param types the media types, for the description of the API
   */
  public record Body(int bytesMax, boolean inParts, List<String> types) {}

  /**
   * A path that returns something and changes nothing.
   *
   * @param template such as {@code /api/topics/{topic}}; the last part may be {@code {name*}}, for
   *     all that follows
   */
  public static Plan get(String template, String about) {
    return new Plan(
        HttpMethod.GET,
        template,
        about,
        Map.of(),
        true,
        false,
        null,
        new Body(0, false, List.of()));
  }

  /**
   * A GET that changes something, because another API has defined it so. Pages of other sites
   * cannot call it.
   */
  public static Plan unsafeGet(String template, String about) {
    return new Plan(
        HttpMethod.GET, template, about, Map.of(), true, true, null, new Body(0, false, List.of()));
  }

  /**
   * A path that may change something. Pages of other sites cannot call it.
   *
   * @param bodyBytesMax the length of the longest body; 0 for none. A body is received only from a
   *     user who has the permission
   */
  public static Plan change(HttpMethod method, String template, String about, int bodyBytesMax) {
    Body body = new Body(bodyBytesMax, false, List.of(HttpReply.JSON));
    return new Plan(method, template, about, Map.of(), true, false, null, body);
  }

  /** A path without its answer. All users who have logged in may use it. */
  public record Plan(
      HttpMethod method,
      String template,
      String about,
      Map<String, String> options,
      boolean login,
      boolean isUnsafeGet,
      @Nullable AclOperation permission,
      Body body) {
    public Plan {
      if (!login && (permission != null || body.bytesMax() > 0)) {
        throw new IllegalArgumentException(
            "a path open to unauthenticated clients cannot have a permission or a body: "
                + template);
      }
    }

    /** Knows a parameter of the query. */
    public Plan option(String name, String does) {
      Map<String, String> more = new TreeMap<>(options);
      more.put(name, does);
      return new Plan(method, template, about, more, login, isUnsafeGet, permission, body);
    }

    /** Only for users who may do this on the cluster. */
    public Plan needs(AclOperation operation) {
      return new Plan(method, template, about, options, login, isUnsafeGet, operation, body);
    }

    /** Also for clients that have not logged in. */
    public Plan forEveryone() {
      return new Plan(method, template, about, options, false, isUnsafeGet, permission, body);
    }

    /** Takes a body of JSON although its method is GET, because another API has defined it so. */
    public Plan withBody(int bytesMax) {
      return with(new Body(bytesMax, false, List.of(HttpReply.JSON)));
    }

    /** The answer is a {@link HttpReply.Dialogue}. */
    public Plan receivedInParts() {
      return with(new Body(body.bytesMax(), true, body.types()));
    }

    /** Takes bodies of these media types, and not only JSON. */
    public Plan of(String... types) {
      return with(new Body(body.bytesMax(), body.inParts(), List.of(types)));
    }

    /** Accepts a body that has no effect, and omits it from the API description. */
    public Plan ignoringBody() {
      return of();
    }

    private Plan with(Body other) {
      return new Plan(method, template, about, options, login, isUnsafeGet, permission, other);
    }

    /** Responds at once. */
    public HttpRoute answer(Function<HttpCall, HttpReply> answer) {
      return answerLater(call -> CompletableFuture.completedFuture(answer.apply(call)));
    }

    /** Responds when something from elsewhere has come. */
    public HttpRoute answerLater(
        Function<HttpCall, ? extends CompletionStage<? extends HttpReply>> answer) {
      return new HttpRoute(
          method,
          PathTemplate.of(template),
          about,
          options,
          login,
          isUnsafeGet,
          permission,
          body,
          null,
          call -> answer.apply(call).thenApply(reply -> reply));
    }

    /**
     * Responds a state as JSON. A client that accepts {@code text/event-stream} gets it again
     * whenever it has changed.
     *
     * @param state computed for each request, and every other second for clients that stay
     */
    public HttpRoute live(Function<HttpCall, CompletionStage<?>> state) {
      return answerLater(call ->
          call.wantsEvents()
              ? CompletableFuture.completedFuture(
                  new HttpReply.Events(
                      stream -> new LiveState(call, permission, state, stream).update()))
              : state.apply(call).thenApply(HttpReply::json));
    }
  }
}
