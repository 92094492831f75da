package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.replication.replica.LogTasks.Task;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** A stuck replay, and those that wait for it, leave threads to the other log directories. */
class ReplayThreadsTest extends LogOwnerFixture {
  private final Queue<Runnable> pool = new ConcurrentLinkedQueue<>();
  private final Executor blockingIo = pool::add;
  private int logs;

  @Test
  void truncationsAndRebuildsTakeOnlyAPartOfThePoolForEachDirectory() {
    TestProbe<Task> ended = actors.probe(Task.class);
    for (int i = 0; i < 4; i++) {
      start(Task.TRUNCATION, ended);
      start(Task.INDEX_REBUILD, ended);
    }
    assertThat(pool).hasSize(3);

    replays = new ReplayThreads();
    start(Task.TRUNCATION, ended);
    assertThat(pool).hasSize(4);

    while (!pool.isEmpty()) {
      pool.remove().run();
    }
    assertThat(ended.receiveSeveralMessages(9)).filteredOn(Task.TRUNCATION::equals).hasSize(5);
  }

  private void start(Task task, TestProbe<Task> ended) {
    directory = temporary.resolve("log" + ++logs).resolve("topic-0");
    Log log = openLog(LogConfig.defaults());
    ReplicaHandle partition = partition(LogConfig.defaults());
    TestProbe<Task> submitted = actors.probe(Task.class);
    actors.spawn(
        Behaviors.<LogOwnerCommand>setup(context -> {
          new LogTasks(partition, clock, blockingIo, context).doSoon(task, log);
          submitted.ref().tell(task);
          return Behaviors.receiveMessage(done -> {
            log.abandon();
            ended.ref().tell(((LogOwnerCommand.TaskDone) done).task());
            return Behaviors.stopped();
          });
        }),
        "tasks-" + logs,
        ActorDispatchers.eventLoop(0));
    submitted.expectMessage(task);
  }
}
