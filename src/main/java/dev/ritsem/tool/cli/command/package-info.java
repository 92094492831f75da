/**
 * What all commands share: their base classes, exit codes and failures. Start reading at {@link
 * dev.ritsem.tool.cli.command.RitsemCommand}.
 */
@NullMarked
package dev.ritsem.tool.cli.command;

import org.jspecify.annotations.NullMarked;
