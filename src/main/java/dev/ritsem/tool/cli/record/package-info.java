/** The {@code produce} and {@code consume} commands. */
@NullMarked
package dev.ritsem.tool.cli.record;

import org.jspecify.annotations.NullMarked;
