/**
 * The runtime of coordinators, like Kafka's coordinator-common: state that is stored in a
 * compacted, replicated topic and served by the leader of each partition. Each entity (a consumer
 * group or a transactional id) is a {@link dev.ritsem.broker.coordinator.CoordinatorStateMachine}:
 * it handles a request by appending events and sending a response. Only {@code replay} changes its
 * logged state, both live and during recovery. One actor per led partition loads the log, calls the
 * state machines and appends their events.
 *
 * <p>Start reading at {@link dev.ritsem.broker.coordinator.CoordinatorStateMachine}, then {@link
 * dev.ritsem.broker.coordinator.Coordinators}, the interface for the rest of the broker.
 */
@NullMarked
package dev.ritsem.broker.coordinator;

import org.jspecify.annotations.NullMarked;
