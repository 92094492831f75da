package dev.ritsem.tool.plan;

import dev.ritsem.client.admin.LinkDescription;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.Nullable;

/**
 * What a cluster has.
 *
 * @param topics by name
 * @param logins users with a password for SCRAM-SHA-512
 * @param quotas by user, and by the names of {@link QuotaNames}
 * @param acls null if the cluster checks no permissions
 * @param subjects of the schema registry, by name; only those that files name. Null if there is no
 *     registry
 * @param connectors of Kafka Connect, by name; null if no worker runs
 * @param links by name; null for Apache Kafka
 */
public record PresentCluster(
    SortedMap<String, PresentTopic> topics,
    Set<String> logins,
    Map<String, Map<String, Double>> quotas,
    @Nullable Set<AclBinding> acls,
    @Nullable Map<String, PresentSubject> subjects,
    @Nullable Map<String, PresentConnector> connectors,
    @Nullable Map<String, LinkDescription> links) {}
