package dev.ritsem.broker.metadata.config;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * The result of a {@link BrokerConfigAlteration}.
 *
 * @param broker null for the configs of all brokers
 * @param message explains the error to the client; may be null
 */
public record BrokerConfigResult(
    @Nullable BrokerId broker, ErrorCode error, @Nullable String message) {}
