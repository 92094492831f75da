package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.metadata.quorum.VoterSegment.Name;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory {@code damaged} of a voter: damaged files, and the segments that followed them.
 * They may hold the last good copy of an entry, so only an operator deletes them. Each name starts
 * with a serial number.
 */
final class SetAsideFiles {
  static final String DIRECTORY_NAME = "damaged";

  private static final Logger logger = LoggerFactory.getLogger(SetAsideFiles.class);

  private final Disk disk;
  private final Path journal;
  private final Path directory;

  SetAsideFiles(Disk disk, Path journal) {
    this.disk = disk;
    this.journal = journal;
    this.directory = journal.resolve(DIRECTORY_NAME);
  }

  /** Moves those of the files here that exist; durable on return. */
  void add(DamagedJournalException damage, List<Path> files) throws IOException {
    logger.warn(
        "Metadata journal: {}; repairing it from the other voters. Damaged files are kept in {}",
        damage.getMessage(),
        directory);
    disk.createDirectories(directory);
    disk.forceDirectory(journal);
    int serial = disk.list(directory).size();
    for (Path file : files) {
      if (disk.exists(file)) {
        Path target;
        do {
          String name = String.format(Locale.ROOT, "%06d.%s", ++serial, file.getFileName());
          target = directory.resolve(name);
        } while (disk.exists(target));
        AtomicFile.force(disk, file);
        Removal.rename(disk, file, target);
      }
    }
    disk.forceDirectory(directory);
    disk.forceDirectory(journal);
  }

  /** The intact entries of the segments here. */
  SetAsideEntries intactEntries() throws IOException {
    SetAsideEntries entries = new SetAsideEntries();
    List<Disk.Entry> files = disk.exists(directory) ? disk.list(directory) : List.of();
    // Oldest first: a later file has the entries that replaced uncommitted ones.
    for (Disk.Entry file : files.stream().sorted(Comparator.comparing(Disk.Entry::name)).toList()) {
      Name name = Name.of(file.name().substring(file.name().indexOf('.') + 1));
      if (name != null) {
        entries.add(disk, file.path(), name);
      }
    }
    return entries;
  }
}
