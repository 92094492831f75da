/**
 * The command line: {@link dev.ritsem.tool.cli.Ritsem} lists the commands; {@code start} runs a
 * node as a process, the tools are clients of a running one. Only this package uses the console.
 *
 * <p>Start reading at {@link dev.ritsem.tool.cli.Main}.
 */
@NullMarked
package dev.ritsem.tool.cli;

import org.jspecify.annotations.NullMarked;
