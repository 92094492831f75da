/**
 * The settings of logs: those of a node, those of a topic, and what holds for one log as their
 * result.
 *
 * <p>Start reading at {@link dev.ritsem.broker.log.config.TopicSettings}, which declares them, and
 * go on with {@link dev.ritsem.broker.log.config.LogConfig}, which a log reads.
 */
@NullMarked
package dev.ritsem.broker.log.config;

import org.jspecify.annotations.NullMarked;
