package dev.ritsem.service;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A setting that a topic can have.
 *
 * @param standard what counts if the topic has none of its own
 * @param rules what a value must be
 */
public record TopicSettingChoice(
    String name,
    String type,
    @Nullable String standard,
    String documentation,
    List<String> rules) {}
