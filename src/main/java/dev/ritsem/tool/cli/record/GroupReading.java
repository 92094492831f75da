package dev.ritsem.tool.cli.record;

import akka.Done;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Committer;
import dev.ritsem.client.CommitterSettings;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerMessage.CommittableMessage;
import dev.ritsem.client.ConsumerMessage.CommittableOffset;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.Control;
import dev.ritsem.client.DrainingControl;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.tool.cli.connection.ClusterSession;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Consumes as a member of a group, and commits the records that were written out. The member leaves
 * the group when it has enough records, and when the process stops.
 */
final class GroupReading {
  private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);

  /** How long the end of the process waits for the last commit. */
  private static final long LEAVE_SECONDS = 5;

  private final ConsumerSettings<byte[], byte[]> settings;
  private final String topic;
  private final @Nullable Long maxMessages;
  private final @Nullable Long idleTimeoutMs;
  private final boolean commits;

  GroupReading(
      ConsumerSettings<byte[], byte[]> settings,
      String topic,
      @Nullable Long maxMessages,
      @Nullable Long idleTimeoutMs,
      boolean commits) {
    this.settings = settings;
    this.topic = topic;
    this.maxMessages = maxMessages;
    this.idleTimeoutMs = idleTimeoutMs;
    this.commits = commits;
  }

  /** Reads the requested records, and leaves the group. */
  void run(ClusterSession session, RecordOutput target) {
    if (commits) {
      target.flushEach();
    }
    Sink<CommittableOffset, CompletionStage<Done>> offsets =
        commits
            ? Committer.sink(CommitterSettings.create().withMaxInterval(COMMIT_INTERVAL))
            : Sink.ignore();
    DrainingControl<Done> control =
        messages()
            .takeWhile(message -> target.write(message.record()))
            .map(CommittableMessage::committableOffset)
            .toMat(offsets, DrainingControl::create)
            .run(session.system());
    Thread leave = new Thread(() -> leave(session, control), "leave-group");
    Runtime.getRuntime().addShutdownHook(leave);
    try {
      CompletionStage<Done> end =
          control.streamCompletion().thenCombine(control.isShutdown(), (done, closed) -> done);
      session.awaitStream(end);
    } finally {
      removeHook(leave);
    }
  }

  private Source<CommittableMessage<byte[], byte[]>, Control> messages() {
    Source<CommittableMessage<byte[], byte[]>, Control> messages =
        Consumer.committableSource(settings, Subscriptions.topics(topic));
    if (maxMessages != null) {
      messages = messages.take(maxMessages);
    }
    if (idleTimeoutMs != null) {
      messages =
          messages
              .map(Optional::of)
              .keepAlive(Duration.ofMillis(idleTimeoutMs), Optional::empty)
              .takeWhile(Optional::isPresent)
              .map(Optional::get);
    }
    return messages;
  }

  private static void leave(ClusterSession session, DrainingControl<Done> control) {
    try {
      control
          .drainAndShutdown(session.system().executionContext())
          .toCompletableFuture()
          .get(LEAVE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      // The process ends anyway, and the session after it.
    }
  }

  private static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The process is ending: the hook runs.
    }
  }

  /** The settings of a member. */
  static ConsumerSettings<byte[], byte[]> member(
      ConsumerSettings<byte[], byte[]> settings, String group, boolean fromBeginning) {
    ConsumerSettings<byte[], byte[]> member = settings.withGroupId(group);
    return fromBeginning
        ? member.withProperty(ConsumerKeys.AUTO_OFFSET_RESET.name(), "earliest")
        : member;
  }
}
