package dev.ritsem.tool.plan;

import org.jspecify.annotations.Nullable;

/**
 * A schema that is to be registered.
 *
 * @param level the compatibility level of its file; null for that of the registry
 * @param isRestored whether it was accepted by the registry that it was exported from, and its
 *     subject has no versions here whose records it could break
 * @param isCheckable false if what it depends on is registered only just before it
 */
record NewSchema(
    WantedVersion version,
    SchemaGraph files,
    @Nullable String level,
    boolean isRestored,
    boolean isCheckable) {}
