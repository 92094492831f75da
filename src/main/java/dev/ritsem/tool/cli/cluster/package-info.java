/**
 * The operator's commands: {@code top}, {@code tail}, {@code find}, {@code can-restart}, {@code
 * verify}, {@code drain} and {@code debug}. The answers come from {@link
 * dev.ritsem.client.internal.diagnostics}, as those of the console.
 *
 * <p>Start reading at {@link dev.ritsem.tool.cli.cluster.DiagnosticCommand}.
 */
@NullMarked
package dev.ritsem.tool.cli.cluster;

import org.jspecify.annotations.NullMarked;
