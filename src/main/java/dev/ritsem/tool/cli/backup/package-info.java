/** The commands that make, check and restore backups. */
@NullMarked
package dev.ritsem.tool.cli.backup;

import org.jspecify.annotations.NullMarked;
