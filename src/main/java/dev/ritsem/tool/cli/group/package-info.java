/** The {@code groups} command. */
@NullMarked
package dev.ritsem.tool.cli.group;

import org.jspecify.annotations.NullMarked;
