package dev.ritsem.node.internal.feature;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.server.RequestDispatcher;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.ResponseTurns;
import dev.ritsem.broker.server.forwarding.EnvelopeHandler;
import dev.ritsem.broker.server.handler.cluster.ApiVersionsHandler;
import dev.ritsem.broker.server.handler.cluster.RitsemCallHandler;
import dev.ritsem.broker.server.handler.group.FindCoordinatorHandler;
import dev.ritsem.wire.calls.RitsemCall;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/**
 * The request handlers of a node, one per API. An API that no feature adds is not served. Used by
 * the thread that starts the node.
 */
public final class RequestHandlers {
  private static final int CALL_THREADS = 2;

  private final Map<ApiKeys, RequestHandler<?>> handlers = new EnumMap<>(ApiKeys.class);
  private final Map<CoordinatorType, CoordinatorLocator> coordinators =
      new EnumMap<>(CoordinatorType.class);
  private final Map<ApiKeys, RequestHandler<?>> ofController = new EnumMap<>(ApiKeys.class);
  private final RitsemCallHandler calls;
  private RequestHandler<EnvelopeRequestData> registry;
  private RequestServices services = RequestServices.NONE;

  public RequestHandlers(Clock clock) {
    this(clock, IdleThreads.of("ritsem-calls", CALL_THREADS));
  }

  /** With the threads on which the calls of Ritsem's own API run. */
  public RequestHandlers(Clock clock, Executor callThreads) {
    this.calls =
        new RitsemCallHandler(new UserThreads(callThreads, CALL_THREADS, clock::threadCpuNanos));
    this.registry = calls;
  }

  /** Where features register the calls of Ritsem's own API. */
  RitsemCallHandler calls() {
    return calls;
  }

  /** Adds the handler of the schema registry's calls, which are envelopes too. */
  void addRegistry(RequestHandler<EnvelopeRequestData> handler) {
    registry = handler;
  }

  /** Adds a service that the requests of remote clients pass through. */
  public void addService(UnaryOperator<RequestServices> service) {
    services = service.apply(services);
  }

  /** The services, once all features have started. */
  public RequestServices services() {
    return services;
  }

  /** Adds the handler of an API. */
  public RequestHandlers add(ApiKeys api, RequestHandler<?> handler) {
    if (handlers.put(api, handler) != null) {
      throw new IllegalArgumentException("duplicate handler for " + api);
    }
    return this;
  }

  /** Adds the handler of an API that has other responses at the controller listener. */
  RequestHandlers addForControllerListener(ApiKeys api, RequestHandler<?> handler) {
    ofController.put(api, handler);
    return this;
  }

  /** Lets clients find the coordinators of a type. */
  public void addCoordinators(CoordinatorType type, CoordinatorLocator locator) {
    coordinators.put(type, locator);
  }

  /**
   * All handlers, with those of the three APIs whose responses depend on every feature.
   *
   * @param suspected brokers that clients are not sent to at the moment
   */
  public Map<ApiKeys, RequestHandler<?>> all(
      BrokerId self, ImagePublisher images, Predicate<BrokerId> suspected, Clock clock) {
    Map<ApiKeys, RequestHandler<?>> all = new EnumMap<>(handlers);
    ResponseTurns.addTo(all);
    RequestHandler<EnvelopeRequestData> envelopes =
        (request, context, reply) ->
            (RitsemCall.isIn(request) ? calls : registry).handle(request, context, reply);
    all.put(ApiKeys.ENVELOPE, envelopes);
    all.put(ApiKeys.FIND_COORDINATOR, new FindCoordinatorHandler(coordinators, suspected));
    all.put(ApiKeys.API_VERSIONS, new ApiVersionsHandler(all.keySet(), images, self));
    all.put(
        ApiKeys.ENVELOPE,
        new EnvelopeHandler(new RequestDispatcher(all, services), services, clock));
    return all;
  }

  /** The handlers of the APIs that Kafka's controllers serve to admin clients (KIP-919). */
  public Map<ApiKeys, RequestHandler<?>> ofControllerListener(
      BrokerId self, ImagePublisher images) {
    Map<ApiKeys, RequestHandler<?>> served = new EnumMap<>(handlers);
    served.keySet().retainAll(ApiKeys.controllerApis());
    // Between controllers it reads KRaft's log.
    served.remove(ApiKeys.FETCH);
    served.putAll(ofController);
    served.put(ApiKeys.API_VERSIONS, new ApiVersionsHandler(served.keySet(), images, self));
    return served;
  }
}
