package dev.ritsem.broker.log.recovery;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.read.PurgeMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The empty file {@code OFFSET-ID.purged}, whose name is a log's {@link PurgeMark}. Kafka ignores
 * it. Content could return to an earlier state unnoticed, with a valid checksum. A name becomes
 * durable in order with the renames that swap a compacted segment in.
 */
public final class PurgeMarkFile {

  public static final String SUFFIX = ".purged";

  private static final Pattern NAME =
      Pattern.compile("(\\d{1,18})-(\\p{XDigit}{1,16})" + Pattern.quote(SUFFIX));
  private static final int HEXADECIMAL = 16;

  private final Disk disk;
  private final Path directory;
  private List<String> names;

  /**
   * @param names of the files in the directory that have the suffix
   */
  PurgeMarkFile(Disk disk, Path directory, List<String> names) {
    this.disk = disk;
    this.directory = directory;
    this.names = names;
  }

  public boolean exists() {
    return !names.isEmpty();
  }

  /** The stored mark; empty if there is none, or a crash has left two. */
  public Optional<PurgeMark> read() {
    Matcher name = NAME.matcher(names.size() == 1 ? names.get(0) : "");
    return name.matches()
        ? Optional.of(
            new PurgeMark(
                Long.parseLong(name.group(1)), Long.parseUnsignedLong(name.group(2), HEXADECIMAL)))
        : Optional.empty();
  }

  /** Replaces the mark, without waiting for the disk. */
  public void write(PurgeMark mark) throws IOException {
    String next = mark.offset() + "-" + Long.toHexString(mark.id()) + SUFFIX;
    disk.open(directory.resolve(next)).close();
    for (String name : names) {
      if (!name.equals(next)) {
        Removal.delete(disk, directory.resolve(name));
      }
    }
    names = List.of(next);
  }

  public void force() throws IOException {
    disk.forceDirectory(directory);
  }
}
