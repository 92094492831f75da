/**
 * What must be true of the cluster after each event, one class for each promise. Knows what the
 * simulation saw ({@code ClusterObserver}) and nothing of how the cluster does its work.
 */
@NullMarked
package dev.ritsem.simulation.invariant;

import org.jspecify.annotations.NullMarked;
