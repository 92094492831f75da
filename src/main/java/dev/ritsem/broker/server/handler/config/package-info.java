/**
 * Requests that read and change settings of topics, brokers, groups and metrics subscriptions.
 *
 * <p>Start reading at {@code DescribeConfigsHandler}.
 */
@NullMarked
package dev.ritsem.broker.server.handler.config;

import org.jspecify.annotations.NullMarked;
