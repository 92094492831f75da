package dev.ritsem.broker.server;

import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.ClientNames;
import java.lang.reflect.Constructor;
import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;

/** Access to Kafka's request classes, which know properties of an API's messages. */
public final class KafkaRequests {
  /** Many are private. Kafka's public way takes bytes, which means three copies of a request. */
  private static final ClassValue<Constructor<? extends AbstractRequest>> CONSTRUCTORS =
      new ClassValue<>() {
        @Override
        protected Constructor<? extends AbstractRequest> computeValue(Class<?> data) {
          String simpleName =
              data == OffsetForLeaderEpochRequestData.class
                  ? OffsetsForLeaderEpochRequest.class.getSimpleName()
                  : data.getSimpleName().replaceFirst("Data$", "");
          String name = AbstractRequest.class.getPackageName() + "." + simpleName;
          try {
            Constructor<? extends AbstractRequest> constructor =
                Class.forName(name)
                    .asSubclass(AbstractRequest.class)
                    .getDeclaredConstructor(data, short.class);
            constructor.setAccessible(true);
            return constructor;
          } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot find the constructor of " + name, e);
          }
        }
      };

  private KafkaRequests() {}

  /**
   * The request as an object of Kafka's class for its API.
   *
   * @throws InvalidRequestException if that class rejects it; the connection is closed then
   */
  public static AbstractRequest parse(RequestContext context, ApiMessage request) {
    // These classes quote all elements if one is invalid, so each is checked alone first.
    if (request instanceof CreateAclsRequestData acls) {
      acls.creations()
          .forEach(
              one -> construct(context, new CreateAclsRequestData().setCreations(List.of(one))));
    } else if (request instanceof DeleteAclsRequestData acls) {
      acls.filters()
          .forEach(one -> construct(context, new DeleteAclsRequestData().setFilters(List.of(one))));
    }
    return construct(context, request);
  }

  private static AbstractRequest construct(RequestContext context, ApiMessage request) {
    try {
      return CONSTRUCTORS.get(request.getClass()).newInstance(request, context.version());
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof IllegalArgumentException invalid) {
        throw new InvalidRequestException(
            ClientNames.kept(String.valueOf(invalid.getMessage())), e);
      }
      throw e.getCause() instanceof RuntimeException thrown
          ? thrown
          : new IllegalStateException("cannot instantiate a request for " + context.api(), e);
    }
  }

  /** The response to a request that is refused as a whole. */
  public static ApiMessage refused(
      RequestContext context, ApiMessage request, WireException refusal) {
    return parse(context, request)
        .getErrorResponse(Errors.forCode(refusal.error().code()).exception(refusal.getMessage()))
        .data();
  }
}
