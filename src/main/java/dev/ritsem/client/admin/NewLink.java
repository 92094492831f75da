package dev.ritsem.client.admin;

/**
 * A link, which copies topics from another cluster with equal offsets.
 *
 * @param bootstrapServers of a source without TLS and SASL; empty with a profile
 * @param profile names a file on each broker with the source's address and credentials; empty
 *     without one
 * @param topics a regular expression for the source's topics, and {@code groups} for its consumer
 *     groups
 * @param prefix for the names of topics and groups in this cluster; usually empty
 * @param replicationFactor of the mirror topics; 0 for that of their sources, as far as there are
 *     brokers
 * @param copiesAccess whether it copies all ACLs, client quotas and users, which lets the source's
 *     administrators grant access to this cluster
 */
public record NewLink(
    String name,
    String bootstrapServers,
    String profile,
    String topics,
    String groups,
    String prefix,
    int replicationFactor,
    boolean copiesAccess) {
  private static final String ALL = ".*";

  /** Copies all topics and groups of the cluster at these comma-separated addresses. */
  public static NewLink from(String name, String bootstrapServers) {
    return new NewLink(name, bootstrapServers, "", ALL, ALL, "", 0, false);
  }

  /** The same for the cluster of a profile. */
  public static NewLink fromProfile(String name, String profile) {
    return new NewLink(name, "", profile, ALL, ALL, "", 0, false);
  }

  /** The bootstrap servers or the profile, for display. */
  public String source() {
    return profile.isEmpty() ? bootstrapServers : "profile " + profile;
  }

  public NewLink withTopics(String pattern) {
    return new NewLink(
        name, bootstrapServers, profile, pattern, groups, prefix, replicationFactor, copiesAccess);
  }

  public NewLink withGroups(String pattern) {
    return new NewLink(
        name, bootstrapServers, profile, topics, pattern, prefix, replicationFactor, copiesAccess);
  }

  public NewLink withPrefix(String text) {
    return new NewLink(
        name, bootstrapServers, profile, topics, groups, text, replicationFactor, copiesAccess);
  }

  public NewLink withReplicationFactor(int replicas) {
    return new NewLink(
        name, bootstrapServers, profile, topics, groups, prefix, replicas, copiesAccess);
  }

  /** Also copies all ACLs, client quotas and users. */
  public NewLink withAccess() {
    return new NewLink(
        name, bootstrapServers, profile, topics, groups, prefix, replicationFactor, true);
  }
}
