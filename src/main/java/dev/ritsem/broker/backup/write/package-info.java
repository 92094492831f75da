/** The backup process. Start reading at {@link dev.ritsem.broker.backup.write.BackupProcess}. */
@NullMarked
package dev.ritsem.broker.backup.write;

import org.jspecify.annotations.NullMarked;
