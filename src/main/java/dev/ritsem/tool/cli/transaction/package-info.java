/**
 * The command {@code transactions}: lists, describes and ends transactions, and finds those that
 * hang.
 *
 * <p>Start reading at {@link dev.ritsem.tool.cli.transaction.TransactionsCommand}.
 */
@NullMarked
package dev.ritsem.tool.cli.transaction;

import org.jspecify.annotations.NullMarked;
