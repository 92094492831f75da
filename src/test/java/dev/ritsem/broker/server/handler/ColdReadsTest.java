package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ColdReadsTest {
  private final Queue<Runnable> blocking = new ArrayDeque<>();
  private final Queue<Runnable> loop = new ArrayDeque<>();
  private final List<String> done = new ArrayList<>();
  private final ColdReads reads = new ColdReads(blocking::add, loop::add);

  @Test
  void readsFromThePageCacheContinueImmediately() {
    reads.addIfCold(partition(false, () -> done.add("read ahead")), 5, 100);
    reads.addIfCold(null, 5, 100);

    reads.then(() -> done.add("next"));

    assertThat(done).containsExactly("next");
    assertThat(blocking).isEmpty();
  }

  @Test
  void othersAreReadAheadOnAnotherThreadAndContinueOnTheEventLoop() {
    reads.addIfCold(partition(true, () -> done.add("read ahead")), 5, 100);

    reads.then(() -> done.add("next"));
    assertThat(done).isEmpty();
    blocking.remove().run();
    assertThat(done).containsExactly("read ahead");
    loop.remove().run();

    assertThat(done).containsExactly("read ahead", "next");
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
        100);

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
    reads.addIfCold(partition(log), 5, 100);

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
