/** The {@code topics} and {@code configs} commands. */
@NullMarked
package dev.ritsem.tool.cli.topic;

import org.jspecify.annotations.NullMarked;
