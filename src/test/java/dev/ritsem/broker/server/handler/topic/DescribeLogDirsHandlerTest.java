package dev.ritsem.broker.server.handler.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.testing.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DescribeLogDirsHandlerTest {
  @TempDir private Path directory;
  private final CoreController controller = CoreController.ofBrokers(1);
  private Map<TopicPartition, LogView> open = Map.of();
  private List<TopicPartition> unused = List.of();

  static Stream<Short> versions() {
    return HandlerCalls.versionsOf(ApiKeys.DESCRIBE_LOG_DIRS);
  }

  @BeforeEach
  void writeSegments() throws IOException {
    controller.create(new NewTopic("a-b", 2, 1, Map.of()));
    segments("a-b-0", 10, 20);
    segments("a-b-1", 5);
    segments("unknown-0", 7);
    segments("a-b-0.00000000000000000000000000000001-delete", 9);
    Files.createFile(directory.resolve("meta.properties"));
  }

  @ParameterizedTest
  @MethodSource("versions")
  void returnsDirectoriesAndSizesOfPartitions(short version) {
    DescribeLogDirsResult result = describe(version, null, directory).results().get(0);

    assertThat(result.errorCode()).isEqualTo(ErrorCode.NONE.code());
    assertThat(result.logDir()).isEqualTo(directory.toAbsolutePath().toString());
    assertThat(result.topics()).extracting("name").containsExactly("a-b");
    assertThat(result.topics().get(0).partitions())
        .extracting(
            DescribeLogDirsPartition::partitionIndex, DescribeLogDirsPartition::partitionSize)
        .containsExactlyInAnyOrder(tuple(0, 30L), tuple(1, 5L));
  }

  @Test
  void returnsOnlyRequestedPartitions() {
    DescribableLogDirTopicCollection wanted = new DescribableLogDirTopicCollection();
    wanted.add(new DescribableLogDirTopic().setTopic("a-b").setPartitions(List.of(1, 9, -1)));

    DescribeLogDirsResult result = describe((short) 4, wanted, directory).results().get(0);

    assertThat(result.topics().get(0).partitions())
        .extracting(DescribeLogDirsPartition::partitionIndex)
        .containsExactly(1);
    assertThat(result.usableBytes()).isPositive();
    assertThat(result.totalBytes()).isGreaterThanOrEqualTo(result.usableBytes());
  }

  @Test
  void namesPartitionsWithoutFiles() {
    controller.create(new NewTopic("unused", 1, 1, Map.of()));
    unused = List.of(new TopicPartition("unused", 0), new TopicPartition("a-b", 1));

    assertThat(describe((short) 4, null, directory).results().get(0).topics())
        .extracting(topic -> topic.name(), topic -> topic.partitions().size())
        .containsExactly(tuple("a-b", 2), tuple("unused", 1));
  }

  @Test
  void readsNoFilesOfAnOpenPartition() {
    open = Map.of(new TopicPartition("a-b", 0), openLog());

    assertThat(describe((short) 4, null, directory).results().get(0).topics().get(0).partitions())
        .extracting(
            DescribeLogDirsPartition::partitionIndex, DescribeLogDirsPartition::partitionSize)
        .containsExactlyInAnyOrder(tuple(0, 0L), tuple(1, 5L));
  }

  /** Without records, which distinguishes it from the files in the directory. */
  private static LogView openLog() {
    return Log.open(
            new SimulatedDisk(),
            Path.of("/data/a-b-0"),
            new TopicIdPartition(new TopicId(1, 2), "a-b", 0),
            LogConfig.defaults(),
            new ManualClock(0),
            OpenState.UNKNOWN)
        .view();
  }

  @Test
  void aFailedDirectoryHasAnError() throws IOException {
    DescribeLogDirsResponseData response =
        describe(
            (short) 4,
            null,
            directory,
            directory.resolve("gone"),
            Files.createDirectory(directory.resolve("offline")));

    assertThat(response.results())
        .extracting(DescribeLogDirsResult::errorCode)
        .containsExactly(
            ErrorCode.NONE.code(),
            ErrorCode.KAFKA_STORAGE_ERROR.code(),
            ErrorCode.KAFKA_STORAGE_ERROR.code());
  }

  @Test
  void namesTheCordonedDirectories() throws IOException {
    Path cordoned = Files.createDirectory(directory.resolve("cordoned"));

    assertThat(describe((short) 5, null, directory, cordoned).results())
        .extracting(DescribeLogDirsResult::isCordoned)
        .containsExactly(false, true);
  }

  @Test
  void usersTakeTurns() {
    Queue<Runnable> pool = new ArrayDeque<>();
    DescribeLogDirsHandler handler = handler(pool::add, directory);
    var responses =
        Stream.of("eve", "eve", "eve", "eve", "ada")
            .map(ClosableConnection::of)
            .map(user ->
                HandlerCalls.start(handler, 4, new DescribeLogDirsRequestData(), user).sent())
            .toList();

    pool.remove().run();
    pool.remove().run();

    assertThat(responses).map(Future::isDone).containsExactly(true, false, false, false, true);
  }

  private DescribeLogDirsResponseData describe(
      short version, @Nullable DescribableLogDirTopicCollection wanted, Path... directories) {
    return HandlerCalls.call(
        handler(Runnable::run, directories),
        version,
        new DescribeLogDirsRequestData().setTopics(wanted),
        DescribeLogDirsResponseData.class);
  }

  private DescribeLogDirsHandler handler(Executor threads, Path... directories) {
    return new DescribeLogDirsHandler(
        NioDisk.INSTANCE,
        List.of(directories),
        path -> path.endsWith("offline"),
        path -> path.endsWith("cordoned"),
        open::get,
        path -> unused,
        controller.publisher(),
        FairExecutor.inOrder(threads, 1));
  }

  private void segments(String partition, int... sizes) throws IOException {
    Path files = Files.createDirectory(directory.resolve(partition));
    for (int i = 0; i < sizes.length; i++) {
      Files.write(files.resolve("%020d.log".formatted(i)), new byte[sizes[i]]);
      Files.write(files.resolve("%020d.index".formatted(i)), new byte[100]);
    }
  }
}
