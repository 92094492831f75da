package dev.ritsem.tool.plan;

import dev.ritsem.client.Admin;

/** What a cluster is read and changed through. */
public record ClusterServices(Admin admin, SchemaSubjects schemas, ConnectCluster connect) {}
