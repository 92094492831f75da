package dev.ritsem.simulation;

import dev.ritsem.model.ErrorCode;
import dev.ritsem.replication.DeleteRecordsResult;
import dev.ritsem.replication.Partition;
import dev.ritsem.replication.Replicas;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The replicas as tiered storage gets them. Its tasks block until DeleteRecords is confirmed, which
 * no task can do in a simulation. So such a call times out at once while the request goes on, and a
 * repeated call gets the confirmation.
 */
final class NonBlockingReplicas {
  private NonBlockingReplicas() {}

  static Replicas of(Replicas replicas) {
    Map<Partition, Partition> wrapped = new HashMap<>();
    return proxy(
        Replicas.class,
        (proxy, method, arguments) ->
            method.getName().equals("all")
                ? replicas.all().stream()
                    .map(replica -> wrapped.computeIfAbsent(replica, NonBlockingReplicas::of))
                    .toList()
                : method.invoke(replicas, arguments));
  }

  private static Partition of(Partition replica) {
    Deletions deletions = new Deletions(replica);
    return proxy(
        Partition.class,
        (proxy, method, arguments) ->
            method.getName().equals("deleteRecords")
                ? CompletableFuture.completedFuture(deletions.request((Long) arguments[0]))
                : method.invoke(replica, arguments));
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static final class Deletions {
    private final Partition replica;
    private long confirmed = -1;

    Deletions(Partition replica) {
      this.replica = replica;
    }

    DeleteRecordsResult request(long beforeOffset) {
      if (beforeOffset <= confirmed) {
        return DeleteRecordsResult.deleted(confirmed);
      }
      replica
          .deleteRecords(beforeOffset)
          .thenAccept(
              result -> {
                if (result.error() == ErrorCode.NONE) {
                  confirmed = Math.max(confirmed, beforeOffset);
                }
              });
      return new DeleteRecordsResult(ErrorCode.REQUEST_TIMED_OUT, null, -1);
    }
  }
}
