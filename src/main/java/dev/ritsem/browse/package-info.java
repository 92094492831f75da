/**
 * Finds, shows and resends single records for operators, in the console and on the command line.
 *
 * <p>May use: {@code insight} and {@code registryclient}. Start reading at {@link
 * dev.ritsem.browse.RecordSearch}.
 */
@NullMarked
package dev.ritsem.browse;

import org.jspecify.annotations.NullMarked;
