package dev.ritsem.broker.metadata.access;

import org.jspecify.annotations.Nullable;

/**
 * A requested change of a user's credential for a SCRAM mechanism.
 *
 * @param credential null to remove it
 */
public record ScramAlteration(String user, String mechanism, @Nullable ScramRecord credential) {}
