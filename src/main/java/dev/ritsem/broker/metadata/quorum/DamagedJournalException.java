package dev.ritsem.broker.metadata.quorum;

import java.nio.file.Path;

/** The finding that a voter's files no longer contain what was flushed to them. */
final class DamagedJournalException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  DamagedJournalException(Path path, String finding) {
    super("%s is damaged: %s".formatted(path, finding));
  }
}
