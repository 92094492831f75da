package dev.ritsem.broker.metadata.backup;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.backup.BackupEvent.BackupForgotten;
import dev.ritsem.broker.metadata.backup.BackupEvent.BackupNoted;
import dev.ritsem.broker.metadata.backup.BackupRequest.ForgetBackup;
import dev.ritsem.broker.metadata.backup.BackupRequest.NoteBackup;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.Decisions;
import dev.ritsem.broker.metadata.controller.SubjectControl;
import dev.ritsem.wire.calls.BackupStatus;
import java.util.List;

/** The controller's decisions about the status of backups. */
public final class BackupControl implements SubjectControl {
  /** Each has a metric on every broker. */
  static final int BACKUPS_MAX = 16;

  @Override
  public void register(Decisions decisions) {
    decisions.on(
        NoteBackup.class, (image, request) -> note(BackupsImage.of(image), request.status()));
    decisions.on(
        ForgetBackup.class, (image, request) -> forget(BackupsImage.of(image), request.location()));
  }

  private static ControllerResult<Integer> note(BackupsImage backups, BackupStatus status) {
    if (Math.max(status.location().length(), status.problem().length())
        > BackupStatus.CHARACTERS_MAX) {
      throw WireException.invalidRequest("The location or the problem of the backup is too long.");
    }
    if (backups.byLocation().get(status.location()) == null
        && backups.byLocation().size() == BACKUPS_MAX) {
      throw WireException.invalidRequest(
          "A cluster can monitor at most %s backups. Remove one with 'ritsem backup forget'."
              .formatted(BACKUPS_MAX));
    }
    return new ControllerResult<>(List.of(new BackupNoted(status)), 1);
  }

  private static ControllerResult<Integer> forget(BackupsImage backups, String location) {
    if (backups.byLocation().get(location) == null) {
      throw new WireException(
          ErrorCode.RESOURCE_NOT_FOUND,
          "The cluster monitors no such backup. 'ritsem health' names all that it monitors.");
    }
    return new ControllerResult<>(List.of(new BackupForgotten(location)), 1);
  }
}
