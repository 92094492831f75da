package dev.ritsem.wire.calls;

/**
 * Whether a user may perform an operation on a resource.
 *
 * @param rule explains the decision to operators
 */
public record AccessDecision(boolean allowed, String rule) {}
