package dev.ritsem.broker.coordinator;

import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.base.time.Clock;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;

/**
 * The dependencies that the coordinators of a topic's partitions share.
 *
 * @param <E> events
 * @param <Q> requests
 * @param <M> the state machines
 * @param lease requests are answered only while it is valid
 * @param loads see {@link CoordinatorLoads#of}
 * @param use under which the entities are charged to the memory budget
 * @param loopTurns for {@link CoordinatorTurns}, by the dispatcher that runs coordinators
 */
record CoordinatorParts<E, Q extends CoordinatorRequest, M extends CoordinatorStateMachine<E, Q>>(
    CoordinatorSettings settings,
    CoordinatorEventFormat<E> format,
    StateMachineFactories<M> factories,
    Clock clock,
    LeadershipLease lease,
    LongFunction<LoadTurn> loads,
    MemoryBudget memory,
    MemoryUse use,
    AppendBacklog backlog,
    WritePacing pacing,
    ConcurrentMap<Executor, Limiter<String>> loopTurns) {}
