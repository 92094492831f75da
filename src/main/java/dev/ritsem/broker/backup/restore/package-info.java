/**
 * Finding, verifying and restoring the points of a backup. Start reading at {@link
 * dev.ritsem.broker.backup.restore.ClusterRestore}.
 */
@NullMarked
package dev.ritsem.broker.backup.restore;

import org.jspecify.annotations.NullMarked;
