/**
 * Programs that run in their own process: the command line, declarative configuration and the
 * launcher of Kafka Connect.
 */
@NullMarked
package dev.ritsem.tool;

import org.jspecify.annotations.NullMarked;
