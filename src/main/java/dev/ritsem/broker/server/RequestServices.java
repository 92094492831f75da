package dev.ritsem.broker.server;

import dev.ritsem.broker.server.quota.ClientQuotas;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;

/**
 * The services of a node that the requests of remote clients pass through. Handlers reach them with
 * {@link RequestContext#services}. A new service is a component here.
 *
 * @param authorizer decides what clients may do; null if they may do everything
 * @param quotas what clients may use; null if that is not limited
 */
public record RequestServices(@Nullable Authorizer authorizer, @Nullable ClientQuotas quotas) {
  /** The services for clients in the same JVM. */
  public static final RequestServices NONE = new RequestServices(null, null);

  public RequestServices with(Authorizer by) {
    return new RequestServices(by, quotas);
  }

  public RequestServices with(ClientQuotas by) {
    return new RequestServices(authorizer, by);
  }
}
