package dev.ritsem.broker.http;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Makes calls for the tests of other packages. */
public final class LimitedCalls {
  private LimitedCalls() {}

  /** What a user may do without an authorizer. */
  public static RequestAccess accessOf(String user) {
    return new RequestAccess(new SomeRequest(user), null);
  }

  /** A call whose later work counts against a limit. */
  public static HttpCall of(String user, Map<String, String> path, UserLimit pending) {
    RequestAccess access = accessOf(user);
    return new HttpCall(path, Map.of(), EmptyHttpHeaders.INSTANCE, access, false)
        .countedBy(pending, Runnable::run);
  }

  /** Does work for a call that is charged with the responses of brokers, as in a server. */
  public static <T> CompletionStage<T> charged(
      String user,
      Map<String, String> path,
      MemoryBudget memory,
      Function<HttpCall, CompletionStage<T>> work) {
    RequestAccess access = accessOf(user);
    CallMemory ofCall = new CallMemory(memory.transients(), access.account());
    return new HttpCall(path, Map.of(), EmptyHttpHeaders.INSTANCE, access.charging(ofCall), false)
        .updating(work);
  }

  /** A call with a body. */
  public static HttpCall of(String user, Map<String, String> path, String type, byte[] body) {
    RequestAccess access = accessOf(user);
    return new HttpCall(
            path, Map.of(), new DefaultHttpHeaders().set("Content-Type", type), access, false)
        .with(body);
  }
}
