/**
 * A broker's part in backups and restores: it holds commits, accepts restored batches, and reports
 * the age of restore points.
 */
@NullMarked
package dev.ritsem.broker.backup.host;

import org.jspecify.annotations.NullMarked;
