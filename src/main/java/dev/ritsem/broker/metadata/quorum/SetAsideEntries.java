package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.broker.log.disk.BadSectors;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.metadata.quorum.VoterSegment.Found;
import dev.ritsem.broker.metadata.quorum.VoterSegment.Name;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The intact entries of {@link SetAsideFiles}, by the end of the log that each one continues. They
 * may not fit into the heap, so they are read again when they are needed, one segment at a time.
 */
final class SetAsideEntries {
  private final Map<LogEnd, Source> sources = new HashMap<>();
  private LogEnd newest = LogEnd.EMPTY;

  /** The segment whose entries are {@link #loaded}; null if there is none. */
  private @Nullable Source current;

  private Map<LogEnd, Found> loaded = Map.of();

  private record Source(Path path, Name name) {
    Map<LogEnd, Found> read(Disk disk) throws IOException {
      Map<LogEnd, Found> entries = new HashMap<>();
      try (DiskFile segment = disk.openForReading(path)) {
        VoterSegment.intactEntries(name, BadSectors.readAll(segment))
            .forEach(found -> entries.put(found.previous(), found));
      }
      return entries;
    }
  }

  /** Adds the entries of a segment, in place of earlier ones that continue the same ends. */
  void add(Disk disk, Path path, Name name) throws IOException {
    Source source = new Source(path, name);
    for (Found found : source.read(disk).values()) {
      sources.put(found.previous(), source);
      newest = newest.max(LogEnd.of(found.entry()));
    }
  }

  /** The end of the newest entry; that of an empty log if there is none. */
  LogEnd newest() {
    return newest;
  }

  /** The entry that continues an end; null if there is none, or its file has lost it since. */
  @Nullable Found after(LogEnd end, Disk disk) throws IOException {
    Source source = sources.get(end);
    if (source == null) {
      return null;
    }
    if (!source.equals(current)) {
      loaded = disk.exists(source.path()) ? source.read(disk) : Map.of();
      current = source;
    }
    return loaded.get(end);
  }
}
