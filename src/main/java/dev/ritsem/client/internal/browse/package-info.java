/**
 * Finds, shows and resends single records for operators, in the console and on the command line.
 *
 * <p>Start reading at {@link dev.ritsem.client.internal.browse.RecordSearch}.
 */
@NullMarked
package dev.ritsem.client.internal.browse;

import org.jspecify.annotations.NullMarked;
