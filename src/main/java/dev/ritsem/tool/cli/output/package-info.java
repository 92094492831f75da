/**
 * The output of commands: tables, JSON, YAML, progress and logs. Start reading at {@link
 * dev.ritsem.tool.cli.output.OutputOption}.
 */
@NullMarked
package dev.ritsem.tool.cli.output;

import org.jspecify.annotations.NullMarked;
