package dev.ritsem.broker.metadata.access;

import dev.ritsem.base.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * The result of a {@link ScramAlteration}.
 *
 * @param message explains the error to the client; may be null
 */
public record ScramResult(String user, ErrorCode error, @Nullable String message) {}
