/**
 * The client tools of {@code scripts/ritsem}. A command turns its options into calls of the client
 * API and prints the result as text or JSON.
 *
 * <p>It also has what all commands share: options, output, and the files by which they find the
 * nodes that run here.
 *
 * <p>May use: {@code client}, {@code record}, {@code config}, {@code model}. Start reading at
 * {@link dev.ritsem.cli.tool.ExitCode}.
 */
@NullMarked
package dev.ritsem.cli.tool;

import org.jspecify.annotations.NullMarked;
