package dev.ritsem.client.internal.persistence;

import akka.persistence.SnapshotSelectionCriteria;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The snapshots of one entity, ordered by sequence number. A snapshot exists exactly while the
 * catalog lists it, whatever compaction has done so far.
 */
record SnapshotCatalog(List<Item> snapshots) {
  /**
   * A snapshot and the location of its record.
   *
   * @param id makes the record's key unique, so that a late tombstone cannot delete a replacement
   */
  record Item(long sequenceNr, long timestamp, String id, int partition, long offset) {
    boolean matches(SnapshotSelectionCriteria criteria) {
      return sequenceNr >= criteria.minSequenceNr()
          && sequenceNr <= criteria.maxSequenceNr()
          && timestamp >= criteria.minTimestamp()
          && timestamp <= criteria.maxTimestamp();
    }
  }

  /** The key of an entity's catalog in the metadata topic. */
  static String key(String persistenceId) {
    return "snapshots:" + persistenceId;
  }

  /** Parses one line per snapshot. The format is terse, because old catalogs are never removed. */
  static SnapshotCatalog parse(String text) {
    return new SnapshotCatalog(
        text.lines()
            .map(line -> line.split(" ", -1))
            .map(fields ->
                new Item(
                    Long.parseLong(fields[0]),
                    Long.parseLong(fields[1]),
                    fields[2],
                    Integer.parseInt(fields[3]),
                    Long.parseLong(fields[4])))
            .toList());
  }

  String text() {
    return snapshots.stream()
        .map(item ->
            String.format(
                Locale.ROOT,
                "%d %d %s %d %d",
                item.sequenceNr(),
                item.timestamp(),
                item.id(),
                item.partition(),
                item.offset()))
        .collect(Collectors.joining("\n"));
  }

  Optional<Item> newest(SnapshotSelectionCriteria criteria) {
    return snapshots.stream()
        .filter(item -> item.matches(criteria))
        .max(Comparator.comparingLong(Item::sequenceNr));
  }

  /** Adds or replaces a snapshot, and keeps only the newest. */
  SnapshotCatalog with(Item added, int keep) {
    List<Item> all =
        new ArrayList<>(without(item -> item.sequenceNr() == added.sequenceNr()).snapshots());
    all.add(added);
    all.sort(Comparator.comparingLong(Item::sequenceNr));
    return new SnapshotCatalog(all.subList(Math.max(0, all.size() - keep), all.size()));
  }

  SnapshotCatalog without(Predicate<Item> deleted) {
    return new SnapshotCatalog(snapshots.stream().filter(deleted.negate()).toList());
  }
}
