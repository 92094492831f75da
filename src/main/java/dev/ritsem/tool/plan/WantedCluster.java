package dev.ritsem.tool.plan;

import java.util.List;
import java.util.SortedMap;

/**
 * What files say about a cluster.
 *
 * @param topics by name
 * @param users by name
 * @param schemas by subject
 * @param connectors of Kafka Connect, by name
 * @param links by name
 * @param notices what the files have that is not compared
 */
public record WantedCluster(
    SortedMap<String, WantedTopic> topics,
    SortedMap<String, WantedUser> users,
    SortedMap<String, WantedSchema> schemas,
    SortedMap<String, WantedConnector> connectors,
    SortedMap<String, WantedLink> links,
    List<String> notices) {}
