/** The commands that run a node or read its files. No other tool may use the broker. */
@NullMarked
package dev.ritsem.tool.cli.node;

import org.jspecify.annotations.NullMarked;
