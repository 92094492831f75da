package dev.ritsem.broker.backup.write;

import java.time.Duration;

/**
 * How a backup runs.
 *
 * @param interval between two restore points
 * @param fullEvery the age at which a generation gets a successor
 * @param keep how far back restore points must reach
 * @param beginsFull whether it begins a generation at once
 * @param patience how long a point waits for a partition that cannot be read
 */
public record BackupOptions(
    Duration interval, Duration fullEvery, Duration keep, boolean beginsFull, Duration patience) {}
