package dev.ritsem.broker.http;

import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.util.Map;

/** Makes calls for the tests of other packages. */
public final class LimitedCalls {
  private LimitedCalls() {}

  /** A call whose later work counts against a limit. */
  public static HttpCall of(String user, Map<String, String> path, UserLimit pending) {
    RequestAccess access = new RequestAccess(new SomeRequest(user), null);
    return new HttpCall(path, Map.of(), EmptyHttpHeaders.INSTANCE, access, false)
        .countedBy(pending, Runnable::run);
  }

  /** A call with a body. */
  public static HttpCall of(String user, Map<String, String> path, String type, byte[] body) {
    RequestAccess access = new RequestAccess(new SomeRequest(user), null);
    return new HttpCall(
            path, Map.of(), new DefaultHttpHeaders().set("Content-Type", type), access, false)
        .with(body);
  }
}
