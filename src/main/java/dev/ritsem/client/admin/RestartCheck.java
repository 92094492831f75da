package dev.ritsem.client.admin;

/**
 * Whether a node can be restarted without interrupting clients.
 *
 * @param allowed whether no client would notice the restart
 * @param isOutageInevitable whether waiting would not help, because the cluster has too few
 *     replicas or voters for any restart of this node
 * @param reason the explanation, for an operator
 */
public record RestartCheck(boolean allowed, boolean isOutageInevitable, String reason) {}
