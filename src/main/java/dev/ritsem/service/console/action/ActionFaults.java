package dev.ritsem.service.console.action;

import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.client.admin.PartitionsRejectedException;
import dev.ritsem.wire.registryclient.RegistryException;
import java.util.Map;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** What the brokers refuse, in the words of the console: the reason, and the next step. */
final class ActionFaults {
  private static final int BAD_REQUEST = 400;
  private static final int UNAVAILABLE = 503;

  /** The next step after an error. */
  private static final Map<Class<? extends ApiException>, String> NEXT =
      Map.of(
          LeaderNotAvailableException.class,
              "Try again in a moment; the Partitions page shows the cause.",
          NotEnoughReplicasException.class, "Try again when more nodes are up; see Health.",
          TopicExistsException.class, "Choose another name.",
          InvalidReplicationFactorException.class, "Choose fewer replicas, or start more nodes.",
          GroupNotEmptyException.class, "Stop the members of the group first.",
          UnknownMemberIdException.class, "Stop the members of the group first.",
          UnknownTopicOrPartitionException.class, "It may have been deleted.");

  private ActionFaults() {}

  /** The response to an action that has failed; null if it is none of the brokers' errors. */
  static @Nullable HttpException explain(Throwable failure, HttpCall call, Permission permission) {
    Throwable cause = causeOf(failure);
    if (cause instanceof RegistryException fault) {
      return new HttpException(fault.status(), sentence(fault));
    }
    if (cause instanceof AuthorizationException) {
      return permission.denial(
          call.access(), call.parts().getOrDefault(permission.parameter(), ""));
    }
    if (cause instanceof TimeoutException
        || cause instanceof java.util.concurrent.TimeoutException) {
      return new HttpException(
          UNAVAILABLE,
          "The nodes did not respond in time. The change may still have been applied, so check before you retry.");
    }
    return cause instanceof ApiException
        ? new HttpException(BAD_REQUEST, sentence(cause) + next(cause))
        : null;
  }

  /** Unwraps a failure, down to the error that a broker returned. */
  static Throwable causeOf(Throwable failure) {
    Throwable cause = CompletionCause.of(failure);
    if (cause instanceof WireException refusal) {
      cause = Errors.forCode(refusal.error().code()).exception(refusal.getMessage());
    }
    if (cause instanceof PartitionsRejectedException rejected) {
      cause = rejected.failures().values().iterator().next();
    }
    return cause;
  }

  private static String sentence(Throwable cause) {
    String text = String.valueOf(cause.getMessage()).strip();
    return text.endsWith(".") ? text : text + ".";
  }

  private static String next(Throwable cause) {
    return NEXT.entrySet().stream()
        .filter(entry -> entry.getKey().isInstance(cause))
        .map(entry -> " " + entry.getValue())
        .findFirst()
        .orElse("");
  }
}
