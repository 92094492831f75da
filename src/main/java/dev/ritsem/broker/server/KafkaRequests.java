package dev.ritsem.broker.server;

import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.wire.protocol.MalformedRequestException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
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

  /**
   * To refuse these, Kafka's classes put each element of a request into a hash table. With equal
   * hashes, 1,500 take a second. Their handlers answer each element themselves, and refuse a whole
   * request only in rare cases, such as a lost connection.
   */
  private static final Set<ApiKeys> HASHING_ELEMENTS =
      EnumSet.of(
          ApiKeys.PRODUCE,
          ApiKeys.LIST_OFFSETS,
          ApiKeys.METADATA,
          ApiKeys.CREATE_TOPICS,
          ApiKeys.DELETE_TOPICS,
          ApiKeys.DELETE_RECORDS,
          ApiKeys.OFFSET_FOR_LEADER_EPOCH,
          ApiKeys.ADD_PARTITIONS_TO_TXN,
          ApiKeys.WRITE_TXN_MARKERS,
          ApiKeys.DELETE_GROUPS,
          ApiKeys.DESCRIBE_TOPIC_PARTITIONS);

  private static final int HASHED_ELEMENTS_MAX = 300;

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

  /**
   * The response to a request that is refused as a whole.
   *
   * @throws MalformedRequestException if making it could block the event loop
   */
  public static ApiMessage refused(
      RequestContext context, ApiMessage request, WireException refusal) {
    if (HASHING_ELEMENTS.contains(context.api()) && elementsOf(request) > HASHED_ELEMENTS_MAX) {
      throw new MalformedRequestException(
          MalformedRequestException.Reason.MALFORMED,
          "it has too many elements to answer each with this error: " + refusal.getMessage());
    }
    return parse(context, request)
        .getErrorResponse(Errors.forCode(refusal.error().code()).exception(refusal.getMessage()))
        .data();
  }

  /** Counts the elements of all arrays, at any depth, until there are too many. */
  private static long elementsOf(Message message) {
    long count = 0;
    for (Method getter : message.getClass().getMethods()) {
      if (Collection.class.isAssignableFrom(getter.getReturnType())) {
        for (Object element : array(message, getter)) {
          count += 1 + (element instanceof Message nested ? elementsOf(nested) : 0);
          if (count > HASHED_ELEMENTS_MAX) {
            return count;
          }
        }
      }
    }
    return count;
  }

  private static Collection<?> array(Message message, Method getter) {
    try {
      return getter.invoke(message) instanceof Collection<?> elements ? elements : List.of();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot call " + getter, e);
    }
  }
}
