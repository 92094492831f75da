/**
 * Dynamic configs of brokers and groups. Topic configs belong to {@code metadata.topic}. Start
 * reading at {@link dev.ritsem.broker.metadata.config.BrokerConfigsImage}.
 */
@NullMarked
package dev.ritsem.broker.metadata.config;

import org.jspecify.annotations.NullMarked;
