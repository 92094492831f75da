package dev.ritsem.broker.server.handler.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.HandlerCalls.FutureReply;
import dev.ritsem.broker.server.handler.HandlerCalls.SomeConnection;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.junit.jupiter.api.Test;

/** What a request can make the handler ask of the replicas' supervisor. */
class AlterReplicaLogDirsHandlerTest {
  private final List<String> moves = new ArrayList<>();
  private final Replicas replicas =
      (Replicas)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {Replicas.class},
              (self, method, arguments) -> {
                moves.add(arguments[0] + " to " + arguments[1]);
                return CompletableFuture.completedFuture(ErrorCode.NONE);
              });

  @Test
  void aRepeatedPartitionMovesOnceToItsLastDirectoryAsInKafka() {
    FutureReply reply =
        alter(directory("/a", "t", Collections.nCopies(9, 0)), directory("/b", "t", List.of(0, 1)));

    assertThat(moves).containsExactly("t-0 to /b", "t-1 to /b");
    assertThat(results(reply))
        .extracting("partitionIndex", "errorCode")
        .containsExactly(tuple(0, (short) 0), tuple(1, (short) 0));
    assertThat(reply.held()).hasPositiveValue();
  }

  @Test
  void impossibleNamesAreNotPassedOn() {
    assertRefused(directory("/a".repeat(2_500), "t", List.of(0)), ErrorCode.LOG_DIR_NOT_FOUND);
    assertRefused(directory("/\0", "t", List.of(0)), ErrorCode.LOG_DIR_NOT_FOUND);
    assertRefused(directory("/a", "t".repeat(250), List.of(0)), ErrorCode.INVALID_TOPIC_EXCEPTION);
    assertRefused(directory("/a", "t", List.of(-1)), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  @Test
  void tooManyPartitionsAreRefusedAsAWhole() {
    assertRefused(
        directory("/a", "t", IntStream.range(0, 50_001).boxed().toList()),
        ErrorCode.POLICY_VIOLATION);
  }

  private void assertRefused(AlterReplicaLogDir directory, ErrorCode error) {
    assertThat(results(alter(directory))).extracting("errorCode").containsOnly(error.code());
    assertThat(moves).isEmpty();
  }

  private static AlterReplicaLogDir directory(String path, String topic, List<Integer> partitions) {
    AlterReplicaLogDir directory = new AlterReplicaLogDir().setPath(path);
    directory.topics().add(new AlterReplicaLogDirTopic().setName(topic).setPartitions(partitions));
    return directory;
  }

  private FutureReply alter(AlterReplicaLogDir... directories) {
    AlterReplicaLogDirsRequestData request = new AlterReplicaLogDirsRequestData();
    request.dirs().addAll(List.of(directories));
    return HandlerCalls.start(
        new AlterReplicaLogDirsHandler(replicas, new ImagePublisher()),
        2,
        request,
        new SomeConnection("PLAINTEXT", null));
  }

  private static List<AlterReplicaLogDirPartitionResult> results(FutureReply reply) {
    return ((AlterReplicaLogDirsResponseData) reply.sent().join()).results().get(0).partitions();
  }
}
