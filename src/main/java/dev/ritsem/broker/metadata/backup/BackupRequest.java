package dev.ritsem.broker.metadata.backup;

import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.wire.calls.BackupStatus;

/** A request to the controller about a backup. The response is the number of changes. */
public sealed interface BackupRequest<R> extends ControllerRequest<R> {
  /** Replaces the status of a backup. */
  record NoteBackup(BackupStatus status) implements BackupRequest<Integer> {}

  /** Removes it. */
  record ForgetBackup(String location) implements BackupRequest<Integer> {}
}
