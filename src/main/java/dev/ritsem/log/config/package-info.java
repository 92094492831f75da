/**
 * The settings of logs: those of a node, those of a topic, and what holds for one log as their
 * result.
 *
 * <p>May use: {@code model}, {@code config}, {@code record}. Start reading at {@link
 * dev.ritsem.log.config.TopicSettings}, which declares them, and go on with {@link
 * dev.ritsem.log.config.LogConfig}, which a log reads.
 */
@NullMarked
package dev.ritsem.log.config;

import org.jspecify.annotations.NullMarked;
