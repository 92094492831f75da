package dev.ritsem.broker.registry;

import dev.ritsem.broker.registry.SubjectRules.Comparison;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A schema to register.
 *
 * @param subject with its context
 * @param guid of the content
 * @param id which another registry has given it; 0 for none
 * @param version the same
 * @param compatible what it was found to be compatible with; null if it was not compared
 * @param inherited of the version that was the latest when the content was completed
 */
record Registration(
    String subject,
    SchemaContent content,
    UUID guid,
    int id,
    int version,
    @Nullable Comparison compatible,
    DataContract inherited) {}
