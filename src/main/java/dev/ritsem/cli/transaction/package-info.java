/**
 * The command {@code transactions}: lists, describes and ends transactions, and finds those that
 * hang.
 *
 * <p>May use: {@code cli.tool}, {@code client}. Start reading at {@link
 * dev.ritsem.cli.transaction.TransactionsCommand}.
 */
@NullMarked
package dev.ritsem.cli.transaction;

import org.jspecify.annotations.NullMarked;
