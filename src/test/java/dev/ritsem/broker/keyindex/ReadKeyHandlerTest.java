package dev.ritsem.broker.keyindex;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.limit.DirectoryThreads;
import dev.ritsem.broker.log.KeyedBatches;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.handler.LeaderConfirmation;
import dev.ritsem.broker.server.handler.LedPartition;
import dev.ritsem.broker.server.handler.LedPartitions;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.calls.KeySequences;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class ReadKeyHandlerTest {
  private static final byte[] KEY = {'a'};

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final Queue<Runnable> waiting = new ArrayBlockingQueue<>(5);

  private final LedPartitions partitions = new LedPartitions();
  private final LedPartition partition =
      partitions.add(
          new TopicIdPartition(new TopicId(1, 1), "topic", 0),
          LogConfig.defaults().with(TopicSettings.KEY_INDEX, true));
  private boolean isAbandoned;

  private ReadKeyHandler handler(long locatedBytesMax, int valueBytes) {
    return handler(locatedBytesMax, valueBytes, Integer.MAX_VALUE);
  }

  private ReadKeyHandler handler(long locatedBytesMax, int valueBytes, int threads) {
    Log log = partition.log();
    Header[] first = {new RecordHeader(KeySequences.EXPECTED_HEADER, KeySequences.headerValue(0))};
    SimpleRecord record = new SimpleRecord(0, KEY, new byte[valueBytes], first);
    log.appendAsLeader(
        KeyedBatches.validated(MemoryRecords.withRecords(Compression.NONE, record).buffer()), 3);
    log.advanceHighWatermark(1);
    PartitionLookup lookup =
        new PartitionLookup(partitions, CoreController.ofBrokers(1).publisher());
    return new ReadKeyHandler(
        lookup,
        new LeaderConfirmation(lookup, (broker, api, sent, highest) -> new CompletableFuture<>()),
        this::enqueue,
        threads,
        locatedBytesMax);
  }

  @Test
  void aFloodOfReadsDoesNotLockOutOtherUsers() {
    ReadKeyHandler handler = handler(Long.MAX_VALUE, 1);

    var flood = Stream.generate(() -> read(handler, "greedy")).limit(5).toList();
    CompletableFuture<KeyPage> other = read(handler, "modest");
    waiting.remove().run();
    waiting.remove().run();

    assertThat(other).isCompletedWithValueMatching(page -> page.records().size() == 1);
    assertThatThrownBy(() -> flood.get(4).getNow(null)).hasMessageContaining("Too many reads");
  }

  @Test
  void aHungLogDirectoryLeavesAReaderToAnother() {
    ReadKeyHandler handler = handler(Long.MAX_VALUE, 1, 3);
    partition.moveTo(new DirectoryThreads(10));
    var _ = Stream.generate(() -> read(handler, "ada")).limit(5).toList();
    assertThat(waiting).as("the threads that get stuck").hasSize(2);
    waiting.clear();

    partition.moveTo(new DirectoryThreads(10));
    CompletableFuture<KeyPage> other = read(handler, "ada");
    runReaders();

    assertThat(other).isCompleted();
  }

  @Test
  void aDirectoryShedsTheReadsBeyondItsQueue() {
    ReadKeyHandler handler = handler(Long.MAX_VALUE, 1, 2);

    var flood = Stream.generate(() -> read(handler, "ada")).limit(1_005).toList();

    assertThat(flood).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(3);
  }

  @Test
  void largePagesAreNotBuiltWhileEarlierOnesWaitForTheEventLoop() {
    ReadKeyHandler handler = handler(Long.MAX_VALUE, LocatedPage.PAGE_BYTES * 3 / 4);
    var flood = Stream.generate(() -> read(handler, "greedy")).limit(4).toList();
    CompletableFuture<KeyPage> other = read(handler, "modest");

    runReaders();
    assertThat(flood).filteredOn(CompletableFuture::isDone).hasSize(2);
    assertThat(other).isCompleted();

    channel.runPendingTasks();
    runReaders();
    assertThat(flood).allSatisfy(page -> assertThat(page).isCompleted());
  }

  @Test
  void smallPagesDoNotWaitForTheEventLoop() {
    ReadKeyHandler handler = handler(Long.MAX_VALUE, 100);

    for (int i = 0; i < 1_000; i++) {
      CompletableFuture<KeyPage> page = read(handler, "busy");
      runReaders();
      assertThat(page).isCompleted();
    }
  }

  @Test
  void locatedPagesCountUntilAReaderHasTakenThemEvenAfterTheirDeadline() {
    ReadKeyHandler handler = handler(ReadKeyHandler.CALL_BYTES * 3 / 2, 1);
    CompletableFuture<KeyPage> late = read(handler, "greedy");
    passDeadline();
    assertThat(late).isCompletedExceptionally();

    assertThatThrownBy(() -> read(handler, "greedy").getNow(null))
        .hasMessageContaining("Too many reads");
    CompletableFuture<KeyPage> other = read(handler, "modest");
    runReaders();
    CompletableFuture<KeyPage> next = read(handler, "greedy");
    runReaders();

    assertThat(other).isCompleted();
    assertThat(next).isCompleted();
  }

  @Test
  void aPageIsNotReadAfterItsDeadline() {
    var _ = read(handler(Long.MAX_VALUE, 1_000_000), "greedy");
    passDeadline();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    runReaders();

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(1_000_000);
  }

  @Test
  void aPageIsNotReadForAClientThatHasGone() {
    CompletableFuture<KeyPage> page = read(handler(Long.MAX_VALUE, 1), "greedy");
    isAbandoned = true;

    runReaders();

    assertThat(page).isCompletedExceptionally();
  }

  @Test
  void aKeyThatCannotBeStoredIsRefused() {
    ReadKeyHandler handler = handler(Long.MAX_VALUE, 1);

    assertThat(read(handler, "ada", new byte[KeySequences.KEY_BYTES_MAX])).isNotDone();
    assertThatThrownBy(() -> read(handler, "ada", new byte[KeySequences.KEY_BYTES_MAX + 1]))
        .hasMessageContaining("longer than 4096 bytes");
  }

  private void passDeadline() {
    channel.advanceTimeBy(1, TimeUnit.MINUTES);
    channel.runPendingTasks();
  }

  private void runReaders() {
    while (!waiting.isEmpty()) {
      waiting.remove().run();
    }
  }

  private void enqueue(Runnable task) {
    if (!waiting.offer(task)) {
      throw new RejectedExecutionException();
    }
  }

  private CompletableFuture<KeyPage> read(ReadKeyHandler handler, String user) {
    return read(handler, user, KEY);
  }

  private CompletableFuture<KeyPage> read(ReadKeyHandler handler, String user, byte[] key) {
    Connection connection =
        (Connection)
            Proxy.newProxyInstance(
                Connection.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) ->
                    switch (method.getName()) {
                      case "eventLoop" -> channel.eventLoop();
                      default -> null;
                    });
    return handler
        .read(
            new KeyRead("topic", 0, key, 1, 1, 1, false),
            new RequestContext(connection, ApiKeys.ENVELOPE, (short) 0, 1, user, false),
            user,
            () -> isAbandoned)
        .toCompletableFuture();
  }
}
