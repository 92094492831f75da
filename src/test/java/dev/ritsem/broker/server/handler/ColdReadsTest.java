package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Replaced;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ColdReadsTest {
  private final Queue<Runnable> blocking = new ArrayDeque<>();
  private final Queue<Runnable> loop = new ArrayDeque<>();
  private final List<String> done = new ArrayList<>();
  private final ManualClock clock = new ManualClock(0);
  private final FairExecutor readers = FairExecutor.inOrder(blocking::add, 2);
  private final Queue<Runnable> otherBlocking = new ArrayDeque<>();
  private final FairExecutor otherReaders = FairExecutor.inOrder(otherBlocking::add, 2);

  /** The partitions of another log directory. */
  private final Set<Partition> elsewhere = Collections.newSetFromMap(new IdentityHashMap<>());

  private final ClosableConnection connection = new ClosableConnection();
  private final ColdReads reads = readsOf("user");

  private ColdReads readsOf(String account) {
    ScheduledExecutorService queued =
        Replaced.methods(
            ScheduledExecutorService.class,
            connection.eventLoop(),
            Map.of("execute", all -> loop.add((Runnable) all[0])));
    return new ColdReads(
        partition -> elsewhere.contains(partition) ? otherReaders : readers,
        Replaced.methods(
            Connection.class,
            connection,
            Map.of("eventLoop", all -> queued, "account", all -> account)),
        clock);
  }

  /** Adds partitions that each take 100 ms. */
  private List<Partition> addSlow(ColdReads to, String name, int count) {
    Runnable read =
        () -> {
          clock.advanceMs(100);
          done.add(name);
        };
    List<Partition> all = Stream.generate(() -> partition(true, read)).limit(count).toList();
    all.forEach(partition -> to.addIfCold(partition, 5, 100, false));
    return all;
  }

  private void runAll() {
    while (!blocking.isEmpty()) {
      blocking.remove().run();
    }
    while (!loop.isEmpty()) {
      loop.remove().run();
    }
  }

  @Test
  void accountsTakeTurnsBetweenPartitions() {
    for (int i = 0; i < 10; i++) {
      ColdReads flood = readsOf("flood");
      addSlow(flood, "flood", 3);
      flood.then(() -> {});
    }
    assertThat(blocking).as("threads for one account").hasSize(2);
    addSlow(reads, "other", 1);
    reads.then(() -> {});

    runAll();

    assertThat(done).startsWith("flood", "other").hasSize(31);
    assertThat(connection.listeners()).isZero();
  }

  @Test
  void eachPartitionIsReadOnAThreadOfItsDirectory() {
    Partition second = partition(true, () -> done.add("second"));
    elsewhere.add(second);
    reads.addIfCold(partition(true, () -> done.add("first")), 5, 100, false);
    reads.addIfCold(second, 5, 100, false);
    reads.then(() -> done.add("next"));

    runAll();
    assertThat(done).containsExactly("first");
    otherBlocking.remove().run();
    runAll();

    assertThat(done).containsExactly("first", "second", "next");
  }

  @Test
  void aRequestLeavesOutWhatItHasNoTimeFor() {
    List<Partition> all = addSlow(reads, "read", 80);

    reads.then(() -> done.add("next"));
    runAll();

    assertThat(done).hasSize(6).endsWith("next");
    assertThat(all.stream().map(reads::isLeftOut))
        .startsWith(false, false, false, false, false, true)
        .endsWith(true);
  }

  @Test
  void nothingIsReadForAClientThatHasLeft() {
    List<Partition> all = addSlow(reads, "read", 3);
    reads.then(() -> done.add("next"));
    blocking.remove().run();

    connection.close();
    runAll();

    assertThat(done).containsExactly("read", "next");
    assertThat(reads.isLeftOut(all.get(1))).isTrue();
  }

  @Test
  void readsFromThePageCacheContinueImmediately() {
    reads.addIfCold(partition(false, () -> done.add("read ahead")), 5, 100, false);
    reads.addIfCold(null, 5, 100, false);

    reads.then(() -> done.add("next"));

    assertThat(done).containsExactly("next");
    assertThat(blocking).isEmpty();
  }

  @Test
  void othersAreReadAheadOnAnotherThreadAndContinueOnTheEventLoop() {
    reads.addIfCold(partition(true, () -> done.add("read ahead")), 5, 100, false);

    reads.then(() -> done.add("next"));
    assertThat(done).isEmpty();
    blocking.remove().run();
    assertThat(done).containsExactly("read ahead");
    loop.remove().run();

    assertThat(done).containsExactly("read ahead", "next");
  }

  @Test
  void aWaitingReadKeepsNoViewOfTheLog() {
    Partition[] current = {partition(true, () -> done.add("old view"))};
    reads.addIfCold(proxy(Partition.class, name -> current[0].view()), 5, 100, false);
    reads.then(() -> {});

    current[0] = partition(true, () -> done.add("new view"));
    runAll();

    assertThat(done).containsExactly("new view");
  }

  @Test
  void aDiskErrorDoesNotPreventTheRead() {
    reads.addIfCold(
        partition(
            true,
            () -> {
              throw new LogIoException("read ahead", Path.of("x"), new IOException("broken"));
            }),
        5,
        100,
        false);

    reads.then(() -> done.add("next"));
    blocking.remove().run();
    loop.remove().run();

    assertThat(done).containsExactly("next");
  }

  @Test
  void remoteRecordsAreAwaited() {
    CompletableFuture<Void> download = new CompletableFuture<>();
    RemoteLog remote =
        proxy(RemoteLog.class, name -> name.equals("fetch") ? download : List.<Object>of());
    LogView log =
        proxy(
            LogView.class,
            name ->
                switch (name) {
                  case "logStartOffset" -> 0L;
                  case "localLogStartOffset" -> 10L;
                  case "opening" -> null;
                  default -> remote;
                });
    reads.addIfCold(partition(log), 5, 100, false);

    reads.then(() -> done.add("next"));
    assertThat(loop).isEmpty();
    download.completeExceptionally(new IOException("broken"));
    loop.remove().run();

    assertThat(done).containsExactly("next");
    assertThat(reads.areRemote()).isTrue();
  }

  private static Partition partition(boolean cold, Runnable onReadAhead) {
    LogView log =
        proxy(
            LogView.class,
            name -> {
              if (name.equals("readAhead")) {
                onReadAhead.run();
              }
              return switch (name) {
                case "mayBlock" -> cold;
                case "opening" -> null;
                default -> 0L;
              };
            });
    return partition(log);
  }

  private static Partition partition(LogView log) {
    PartitionView view =
        new PartitionView(Role.LEADER, 0, log, LogConfig.defaults(), ErrorCode.NONE, 0);
    return proxy(Partition.class, name -> view);
  }

  private interface Answer {
    @Nullable Object to(String method);
  }

  private static <T> T proxy(Class<T> type, Answer answer) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> answer.to(method.getName())));
  }
}
