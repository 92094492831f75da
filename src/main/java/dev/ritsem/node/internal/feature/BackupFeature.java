package dev.ritsem.node.internal.feature;

import dev.ritsem.base.WireException;
import dev.ritsem.broker.backup.host.BackupMetrics;
import dev.ritsem.broker.backup.host.CommitHolds;
import dev.ritsem.broker.backup.host.RestoredLogs;
import dev.ritsem.broker.copy.ScramUsers;
import dev.ritsem.broker.metadata.access.ScramAlteration;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.access.ScramRequest.AlterScramCredentials;
import dev.ritsem.broker.metadata.backup.BackupRequest.ForgetBackup;
import dev.ritsem.broker.metadata.backup.BackupRequest.NoteBackup;
import dev.ritsem.broker.metadata.backup.BackupsImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.link.LinkRequest.BeginRestore;
import dev.ritsem.broker.metadata.link.LinkRequest.FinishRestore;
import dev.ritsem.broker.metadata.link.Promotions;
import dev.ritsem.broker.metadata.link.RestoreDecisions;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.calls.BackupMessages.BackupsReport;
import dev.ritsem.wire.calls.BackupMessages.TopicIds;
import dev.ritsem.wire.calls.CredentialsReport;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.calls.RitsemCalls.Empty;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The calls of backup processes and restores. */
public final class BackupFeature implements Feature {
  private final TransactionFeature transactions;

  public BackupFeature(TransactionFeature transactions) {
    this.transactions = transactions;
  }

  @Override
  public void start(NodeContext node) {
    serveBackups(node);
    serveRestores(node);
    node.metrics().add(new BackupMetrics(node.images()::current, node.clock()));
  }

  private void serveBackups(NodeContext node) {
    CommitHolds holds =
        new CommitHolds(
            node.nodeId(), transactions.commits(), node.images()::current, node.cluster().lease());
    node.handlers()
        .calls()
        .addAsync(RitsemCalls.HOLD_COMMITS, (hold, user) -> empty(holds.hold(hold.id())))
        .add(RitsemCalls.RELEASE_COMMITS, hold -> holds.release(hold.id()))
        .addAsync(
            RitsemCalls.NOTE_BACKUP,
            (status, user) -> empty(node.controller().ask(new NoteBackup(status))))
        .addAsync(
            RitsemCalls.FORGET_BACKUP,
            (backup, user) -> empty(node.controller().ask(new ForgetBackup(backup.location()))))
        .addAsync(
            RitsemCalls.DESCRIBE_BACKUPS,
            (empty, user) -> CompletableFuture.completedFuture(report(node)));
  }

  private static BackupsReport report(NodeContext node) {
    ClusterImage image = node.images().current();
    return new BackupsReport(
        node.clock().nowMs(),
        BackupsImage.of(image).all(),
        TopicsImage.of(image).all().stream()
            .filter(RestoreDecisions::isBeingRestored)
            .map(TopicImage::name)
            .toList());
  }

  private static void serveRestores(NodeContext node) {
    RestoredLogs logs = new RestoredLogs(node.replicas(), node.clock(), node.timers());
    node.handlers()
        .calls()
        .addAsync(
            RitsemCalls.BEGIN_RESTORE,
            (restore, user) ->
                user.asClientOf(node.controller())
                    .ask(new BeginRestore(restore))
                    .thenApply(TopicIds::new))
        .addWithAttachment(RitsemCalls.RESTORE_BATCHES, logs::append)
        .addAsync(
            RitsemCalls.RESTORE_CREDENTIALS,
            (report, user) -> empty(user.asClientOf(node.controller()).ask(alterationOf(report))))
        .addAsync(
            RitsemCalls.FINISH_RESTORE,
            (topics, user) ->
                empty(
                    Promotions.complete(
                        user.asClientOf(node.controller()), new FinishRestore(topics.ids()))));
  }

  private static AlterScramCredentials alterationOf(CredentialsReport report) {
    List<ScramRecord> valid = ScramUsers.in(report).readable();
    if (valid.size() != report.credentials().size()) {
      throw WireException.invalidRequest("A credential is malformed.");
    }
    return new AlterScramCredentials(
        valid.stream().map(one -> new ScramAlteration(one.user(), one.mechanism(), one)).toList());
  }

  private static CompletionStage<Empty> empty(CompletionStage<?> done) {
    return done.thenApply(result -> new Empty());
  }
}
