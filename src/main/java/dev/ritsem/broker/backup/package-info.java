/**
 * The stored format of a backup. {@code write} makes one, {@code restore} reads it, and {@code
 * host} is the brokers' part. Start reading at {@link dev.ritsem.broker.backup.BackupArchive};
 * docs/internals/backups.md explains the design.
 */
@NullMarked
package dev.ritsem.broker.backup;

import org.jspecify.annotations.NullMarked;
