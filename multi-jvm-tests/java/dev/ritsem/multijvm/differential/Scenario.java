package dev.ritsem.multijvm.differential;

import java.util.List;

/**
 * A short sequence of requests with its own topics, groups and transactional ids.
 *
 * @param seed from which {@link ScenarioWriter} creates it again
 * @param names the names in the scenario's requests
 */
record Scenario(long seed, Names names, List<Step> steps) {}
