package dev.ritsem.broker.metadata.kraft;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.broker.Endpoint;

/**
 * A node that keeps Kafka's metadata (KIP-853).
 *
 * @param directory the id of its metadata directory, in the form of a topic id
 * @param endpoint of its listener for controllers
 */
public record KraftVoter(int id, TopicId directory, Endpoint endpoint) {}
