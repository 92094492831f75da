/**
 * A node as a separate process: starts it in the foreground and in the background, finds it by the
 * pid file in its data directory, stops it, and configures its log output.
 *
 * <p>Start reading at {@link dev.ritsem.tool.cli.node.process.StartCommand}.
 */
@NullMarked
package dev.ritsem.tool.cli.node.process;

import org.jspecify.annotations.NullMarked;
