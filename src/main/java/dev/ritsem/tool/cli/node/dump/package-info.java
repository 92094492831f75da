/**
 * The command {@code log dump}: prints the files of a log, without a node.
 *
 * <p>Start reading at {@link dev.ritsem.tool.cli.node.dump.LogDumpCommand}.
 */
@NullMarked
package dev.ritsem.tool.cli.node.dump;

import org.jspecify.annotations.NullMarked;
