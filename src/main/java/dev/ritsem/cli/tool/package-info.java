/**
 * The client tools of {@code scripts/ritsem}. A command turns its options into calls of the client
 * API and prints the result as text or JSON.
 *
 * <p>May use: {@code client}, {@code log}, {@code record}, {@code config}, {@code model}, and
 * {@code process} to find the nodes that run here. Start reading at {@link
 * dev.ritsem.cli.tool.ExitCode}.
 */
@NullMarked
package dev.ritsem.cli.tool;

import org.jspecify.annotations.NullMarked;
