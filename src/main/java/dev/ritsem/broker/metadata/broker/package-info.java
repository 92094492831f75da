/**
 * The registered brokers: their endpoints, epochs and states. Start reading at {@link
 * dev.ritsem.broker.metadata.broker.BrokersImage}.
 */
@NullMarked
package dev.ritsem.broker.metadata.broker;

import org.jspecify.annotations.NullMarked;
