/**
 * How a command finds its cluster and connects to it. Start reading at {@link
 * dev.ritsem.tool.cli.connection.ConnectionOptions}.
 */
@NullMarked
package dev.ritsem.tool.cli.connection;

import org.jspecify.annotations.NullMarked;
