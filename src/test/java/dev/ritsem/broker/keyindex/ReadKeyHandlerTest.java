package dev.ritsem.broker.keyindex;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.KeyedBatches;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.handler.LeaderConfirmation;
import dev.ritsem.broker.server.handler.LedPartitions;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyRead;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class ReadKeyHandlerTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final Queue<Runnable> waiting = new ArrayBlockingQueue<>(5);

  @Test
  void aFloodOfReadsDoesNotLockOutOtherUsers() {
    LedPartitions partitions = new LedPartitions();
    Log log =
        partitions
            .add(
                new TopicIdPartition(new TopicId(1, 1), "topic", 0),
                LogConfig.defaults().with(TopicSettings.KEY_INDEX, true))
            .log();
    log.appendAsLeader(
        KeyedBatches.validated(KeyedBatches.of(0, List.of(new KeyedBatches.Numbered("a", 1)))), 3);
    log.advanceHighWatermark(1);
    PartitionLookup lookup =
        new PartitionLookup(partitions, CoreController.ofBrokers(1).publisher());
    ReadKeyHandler handler =
        new ReadKeyHandler(
            lookup,
            new LeaderConfirmation(
                lookup, (broker, api, sent, highest) -> new CompletableFuture<>()),
            this::enqueue);

    var flood = Stream.generate(() -> read(handler, "greedy")).limit(5).toList();
    CompletableFuture<KeyPage> other = read(handler, "modest");
    waiting.remove().run();
    waiting.remove().run();

    assertThat(other).isCompletedWithValueMatching(page -> page.records().size() == 1);
    assertThatThrownBy(() -> flood.get(4).getNow(null)).hasMessageContaining("Too many reads");
  }

  private void enqueue(Runnable task) {
    if (!waiting.offer(task)) {
      throw new RejectedExecutionException();
    }
  }

  private CompletableFuture<KeyPage> read(ReadKeyHandler handler, String user) {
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
            new KeyRead("topic", 0, new byte[] {'a'}, 1, 1, 1, false),
            new RequestContext(connection, ApiKeys.ENVELOPE, (short) 0, 1, user, false),
            user)
        .toCompletableFuture();
  }
}
