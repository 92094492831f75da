/**
 * Verifies an open log, and replaces its damaged ranges with intact copies. Start reading at {@link
 * dev.ritsem.broker.log.repair.LogRepair}.
 */
@NullMarked
package dev.ritsem.broker.log.repair;

import org.jspecify.annotations.NullMarked;
