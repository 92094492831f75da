/**
 * Commands for Kafka Connect and MirrorMaker: they run Apache Kafka's programs in processes of
 * their own, install connectors, and control them through Connect's REST API.
 *
 * <p>Start reading at {@link dev.ritsem.tool.cli.connect.ConnectCommand}.
 */
@NullMarked
package dev.ritsem.tool.cli.connect;

import org.jspecify.annotations.NullMarked;
