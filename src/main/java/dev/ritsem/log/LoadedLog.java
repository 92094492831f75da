package dev.ritsem.log;

import dev.ritsem.log.disk.DiskFile;
import dev.ritsem.log.producer.ProducerStates;
import java.util.List;

/**
 * What {@link LogLoader} found and repaired.
 *
 * @param segments oldest first, at least one; the last is ready for appends
 * @param activeFile the last segment's file, open for writing
 * @param closedUpTo base of a segment; those before it are on the disk with all that belongs to
 *     them
 * @param replayFrom see {@link LogManifest}
 * @param state that which was given, without what an outdated journal has contributed
 */
record LoadedLog(
    List<Segment> segments,
    DiskFile activeFile,
    ProducerStates producers,
    LeaderEpochs epochs,
    long logStartOffset,
    long highWatermark,
    long logEndOffset,
    long recoveryPoint,
    long closedUpTo,
    IndexChecksums indexChecksums,
    long replayFrom,
    SetAsideRecords setAside,
    PurgeMarkFile purgeMarkFile,
    GapMark gapMark,
    List<String> copyMarkNames,
    ManifestMark manifestMark,
    OpenState state) {}
