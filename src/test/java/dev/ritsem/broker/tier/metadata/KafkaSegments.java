package dev.ritsem.broker.tier.metadata;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.metadata.storage.RemotePartitionMetadataStore;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;

/** What Kafka's own classes answer for one partition; only their writing methods are public. */
final class KafkaSegments {
  private static final TopicIdPartition PARTITION = RandomSegments.PARTITION;

  private final RemotePartitionMetadataStore store = new RemotePartitionMetadataStore();
  private final Map<String, Method> methods = new HashMap<>();

  KafkaSegments() {
    store.maybeLoadPartition(PARTITION);
    store.markInitialized(PARTITION);
  }

  void apply(RemoteLogMetadata metadata) {
    if (metadata instanceof RemoteLogSegmentMetadata started) {
      store.handleRemoteLogSegmentMetadata(started);
    } else {
      store.handleRemoteLogSegmentMetadataUpdate((RemoteLogSegmentMetadataUpdate) metadata);
    }
  }

  Optional<RemoteLogSegmentMetadata> find(int epoch, long offset) {
    return optional(read("remoteLogSegmentMetadata", PARTITION, offset, epoch));
  }

  Optional<RemoteLogSegmentMetadata> findWithTransactionIndex(int epoch, long offset) {
    return optional(read("nextSegmentWithTxnIndex", PARTITION, epoch, offset));
  }

  Optional<Long> highestOffset(int epoch) {
    return ((Optional<?>) read("highestLogOffset", PARTITION, epoch)).map(Long.class::cast);
  }

  List<RemoteLogSegmentMetadata> all() {
    return list(read("listRemoteLogSegments", PARTITION));
  }

  List<RemoteLogSegmentMetadata> all(int epoch) {
    return list(read("listRemoteLogSegments", PARTITION, epoch));
  }

  private static Optional<RemoteLogSegmentMetadata> optional(Object result) {
    return ((Optional<?>) result).map(RemoteLogSegmentMetadata.class::cast);
  }

  private static List<RemoteLogSegmentMetadata> list(Object result) {
    List<RemoteLogSegmentMetadata> all = new ArrayList<>();
    ((Iterator<?>) result).forEachRemaining(one -> all.add((RemoteLogSegmentMetadata) one));
    return all;
  }

  private Object read(String name, Object... arguments) {
    try {
      Method method =
          methods.computeIfAbsent(name + arguments.length, first -> find(name, arguments.length));
      return method.invoke(store, arguments);
    } catch (IllegalAccessException | InvocationTargetException e) {
      throw new LinkageError(name, e);
    }
  }

  private Method find(String name, int parameters) {
    for (Method method : store.getClass().getDeclaredMethods()) {
      if (method.getName().equals(name) && method.getParameterCount() == parameters) {
        method.setAccessible(true);
        return method;
      }
    }
    throw new AssertionError("Kafka has no method " + name);
  }
}
