/**
 * The command {@code log dump}: prints the files of a log, without a node.
 *
 * <p>May use: {@code cli.tool}, {@code log}, {@code record}. Start reading at {@link
 * dev.ritsem.cli.dump.LogDumpCommand}.
 */
@NullMarked
package dev.ritsem.cli.dump;

import org.jspecify.annotations.NullMarked;
