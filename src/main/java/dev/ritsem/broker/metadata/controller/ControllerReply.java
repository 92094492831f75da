package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.ControlMessage;
import dev.ritsem.base.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * The controller's response to a request: a value, or the error with which the whole request was
 * rejected.
 *
 * @param request the type of the request, which names the type of the value
 * @param message explains the error
 * @param imageVersion the committed version, including the request's changes
 * @param value null exactly if there is an error
 * @param <R> the value
 */
public record ControllerReply<R>(
    Class<?> request,
    ErrorCode error,
    @Nullable String message,
    long imageVersion,
    @Nullable R value)
    implements ControlMessage {}
